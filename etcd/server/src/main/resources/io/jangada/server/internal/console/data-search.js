// Finds keys that contain a text. The member has no index for that, so the page reads the keys in order, and says how far it has come.
import {alertLine, attempt, button, counted, keyLink, latest} from "./data-controls.js";
import {keysAfter, within} from "./data-ranges.js";
import {bytesOf, count, scan} from "./data-store.js";
import {h, say} from "./dom.js";
import {number} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Range} from "./data-ranges.js" */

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
  const hits = h("ul", {class: "hits"}), status = h("p", {class: "quiet"}, "Searching …"), problem = alertLine(), running = latest();
  const resume = button("Search the rest", () => run(Infinity, Infinity)), stop = button("Stop", running.stop);
  let rest = ranges, searched = 0;

  /**
   * @param {number} keysMax
   * @param {number} bytesMax
   */
  async function run(keysMax, bytesMax) {
    resume.hidden = true;
    stop.hidden = false;
    await attempt(problem, () => advance(keysMax, bytesMax));
    resume.hidden = rest.length === 0;
    stop.hidden = true;
  }

  /**
   * @param {number} keysMax
   * @param {number} bytesMax
   */
  async function advance(keysMax, bytesMax) {
    const signal = running.begin(), hitsMax = hits.childElementCount + hitsAtOnce;
    const total = searched + await count(rest);
    let bytes = 0;
    for await (const {found, isLast} of scan(rest, content, signal)) {
      let taken = 0;
      for (; taken < found.length && hits.childElementCount < hitsMax; taken++) {
        const {key, value} = found[taken];
        if (key.includes(wanted) || value.includes(wanted)) {
          hits.append(h("li", null, keyLink(key, open)));
        }
      }
      searched += taken;
      bytes += bytesOf(found);
      rest = isLast && taken === found.length ? [] : taken > 0 ? within(rest, keysAfter(found[taken - 1].key)) : rest;
      report(total);
      if (hits.childElementCount === hitsMax || searched >= keysMax || bytes >= bytesMax) {
        return;
      }
    }
    report(total);
  }

  /** @param {number} total */
  function report(total) {
    say(status, `Found ${counted(hits.childElementCount, "result")} in ${rest.length === 0 ? `all ${counted(searched, "key")}`
      : `the first ${number(searched)} of ${counted(Math.max(searched, total), "key")}`}.`);
  }

  run(firstKeysMax, firstBytesMax);
  return {element: h("div", null, status, hits, problem, h("div", {class: "buttons"}, resume, stop)), stop: running.stop};
}
