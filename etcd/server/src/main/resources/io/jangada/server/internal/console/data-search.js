// Finds keys that contain a text. The member has no index for that, so the page reads the keys in order, and says how far it has come.
import {alertLine, attempt, button, counted, keyLink, latest} from "./data-controls.js";
import {keysAfter, onlyKey, within} from "./data-ranges.js";
import {bytesOf, count, scan} from "./data-store.js";
import {fill, h, say} from "./dom.js";
import {number} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Range} from "./data-ranges.js" */
/** @import {KeyValue} from "./data-store.js" */

const hitsAtOnce = 50;
/** A search pauses after so many keys or bytes, until the user asks for the rest. */
const firstKeysMax = 20_000;
const firstBytesMax = 16 << 20;

/**
 * Starts a search.
 * @param {Range[]} ranges
 * @param {{wanted: Bytes, content: "keys" | "values"}} query
 * @param {(key: Bytes) => unknown} open
 */
export function search(ranges, {wanted, content}, open) {
  const hits = h("ul", {class: "hits"}), status = h("p", {class: "quiet"}), problem = alertLine(), running = latest();
  const resume = button("Search the rest", () => run(Infinity, Infinity)), stop = button("Stop", running.stop);
  /** @type {Map<Bytes, HTMLElement>} */
  const rows = new Map();
  let rest = ranges, searched = 0, total = 0;

  /** @param {KeyValue} one */
  function take({key, value}) {
    if (key.includes(wanted) || content === "values" && value.includes(wanted)) {
      const row = h("li", null, keyLink(key, open));
      rows.set(key, row);
      hits.append(row);
    }
  }

  /**
   * Adds or removes a key that has changed since the search passed it.
   * @param {Bytes} key
   * @param {KeyValue | null} now
   */
  function update(key, now) {
    if (within(ranges, onlyKey(key)).length > 0 && within(rest, onlyKey(key)).length === 0) {
      rows.delete(key);
      if (now) {
        take(now);
      }
      fill(hits, [...rows.keys()].sort().map(one => rows.get(one)));
      report();
    }
  }

  /**
   * @param {number} keysMax
   * @param {number} bytesMax
   */
  async function run(keysMax, bytesMax) {
    resume.hidden = true;
    stop.hidden = false;
    say(status, "Searching …");
    await attempt(problem, () => advance(keysMax, bytesMax));
    report();
    resume.hidden = rest.length === 0;
    stop.hidden = true;
  }

  /**
   * @param {number} keysMax
   * @param {number} bytesMax
   */
  async function advance(keysMax, bytesMax) {
    const signal = running.begin(), hitsMax = hits.childElementCount + hitsAtOnce;
    total = searched + await count(rest);
    let bytes = 0;
    for await (const {found, isLast} of scan(rest, content, signal)) {
      let taken = 0;
      for (; taken < found.length && hits.childElementCount < hitsMax; taken++) {
        take(found[taken]);
      }
      searched += taken;
      bytes += bytesOf(found);
      rest = isLast && taken === found.length ? [] : taken > 0 ? within(rest, keysAfter(found[taken - 1].key)) : rest;
      report();
      if (hits.childElementCount === hitsMax || searched >= keysMax || bytes >= bytesMax) {
        return;
      }
    }
  }

  function report() {
    say(status, searched === 0 && rest.length > 0 ? "No key has been searched yet." : `Found ${counted(hits.childElementCount, "result")} in ${rest.length === 0 ? `all ${counted(searched, "key")}`
      : `the first ${number(searched)} of ${counted(Math.max(searched, total), "key")}`}.`);
  }

  run(firstKeysMax, firstBytesMax);
  return {element: h("div", null, status, hits, problem, h("div", {class: "buttons"}, resume, stop)), update, stop: running.stop};
}
