// The versions of a key, and the difference between any two revisions.
import {Refused} from "./api.js";
import {alertLine, attempt, button, field, form, input, latest} from "./data-controls.js";
import {read} from "./data-store.js";
import {differenceView, valueView} from "./data-value.js";
import {fill, h, say, table} from "./dom.js";
import {size} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {KeyValue} from "./data-store.js" */

const versionsAtOnce = 10;

/**
 * @param {Bytes} key
 * @param {KeyValue | null} newest null if the key does not exist now; it may have existed at earlier revisions
 */
export function historyView(key, newest) {
  const list = h("div"), result = h("div"), end = h("p", {class: "quiet"}), problem = alertLine(), showing = latest();
  const revisionField = () => input({required: true, inputmode: "numeric", pattern: "[1-9][0-9]*"});
  const from = revisionField(), to = revisionField();
  const older = button("Older versions", () => attempt(problem, readOlder), {hidden: true});
  /** @type {{revision: string, version: string, bytes: number}[]} */
  const versions = [];

  /** @param {KeyValue} one */
  const note = ({revision, version, value}) => versions.push({revision, version, bytes: value.length});

  // The API lists no versions. Each one is what the key held just before the next.
  async function readOlder() {
    older.hidden = true;
    const isFirst = () => versions[versions.length - 1].version === "1";
    try {
      for (let count = 0; count < versionsAtOnce && !isFirst(); count++) {
        const one = await read(key, String(BigInt(versions[versions.length - 1].revision) - 1n));
        if (!one) {
          throw new Error("The history of this key has changed since you opened it. Open the key again.");
        }
        note(one);
      }
    } catch (error) {
      if (!(error instanceof Refused && error.message.includes("compacted"))) {
        throw error;
      }
      say(end, "Older versions were compacted.");
    } finally {
      older.hidden = isFirst() || end.textContent !== "";
      showVersions();
    }
  }

  function showVersions() {
    fill(list, table("Versions, newest first", ["Revision", "Size", "Show"], versions.map(({revision, bytes}, at) => [revision, size(bytes),
      h("span", {class: "links"}, button("Value", () => attempt(problem, () => showValue(revision)), {class: "link"}),
        at + 1 < versions.length && button("Changes", () => {
          from.value = versions[at + 1].revision;
          to.value = revision;
          attempt(problem, compare);
        }, {class: "link"}))])));
  }

  /** @param {string} revision */
  async function showValue(revision) {
    const signal = showing.begin(), one = await read(key, revision);
    signal.throwIfAborted();
    fill(result, h("h3", null, `At revision ${revision}`), valueView(one?.value ?? ""));
    result.scrollIntoView({block: "nearest"});
  }

  async function compare() {
    const signal = showing.begin(), revisions = [from.value, to.value];
    fill(result);
    const both = await Promise.all(revisions.map(revision => read(key, revision)));
    signal.throwIfAborted();
    fill(result, h("h3", null, `From revision ${revisions[0]} to ${revisions[1]}`),
      both.map((one, at) => !one && h("p", null, `The key did not exist at revision ${revisions[at]}.`)),
      both.some(one => one) && differenceView(both[0]?.value ?? "", both[1]?.value ?? ""));
    result.scrollIntoView({block: "nearest"});
  }

  if (newest) {
    note(newest);
    attempt(problem, readOlder);
  }
  return h("div", {class: "history"}, h("h3", null, "History"), list, end, older, problem,
    form("Compare", compare, field("From revision", from), field("To revision", to)), result);
}
