// The count and the size of a row in the tree. The member counts keys without reading them, but a size needs the values.
import {reason} from "./api.js";
import {button, counted, isAbort, latest} from "./data-controls.js";
import {bytesOf, count, firstKeys, scan} from "./data-store.js";
import {fill, h, say} from "./dom.js";
import {number, size} from "./figures.js";

/** @import {Range} from "./data-ranges.js" */

const sampleBytes = 256 << 10;

/**
 * The two cells for the keys in `ranges`. Unless all keys were read, the size is marked as an estimate. `sample` and `skip` fill the cells,
 * with and without a size, and return the number of bytes that they have read.
 * @param {Range[]} ranges
 * @param {AbortSignal} signal
 */
export function sizeCells(ranges, signal) {
  const keys = h("span", {class: "count"}), bytes = h("span", {class: "size"}, "…"), measuring = latest();
  const estimate = h("span"), basis = h("span"), action = button("Measure", toggle, {class: "link"});
  let isMeasuring = false;
  /** @type {number | undefined} */
  let total;

  /** @param {"sample" | "all"} extent */
  async function measure(extent) {
    let keysRead = 0, bytesRead = 0;
    for await (const {found, isLast} of scan(ranges, "values", AbortSignal.any([signal, measuring.begin()]))) {
      keysRead += found.length;
      bytesRead += bytesOf(found);
      if (isLast) {
        say(keys, number(keysRead));
        fill(bytes, size(bytesRead));
      } else if (keysRead >= firstKeys || bytesRead >= sampleBytes) {
        showPartial(`about ${size(bytesRead / keysRead * await countKeys())}`, `based on ${counted(keysRead, "key")}`);
        if (extent === "sample") {
          break;
        }
      }
    }
    return bytesRead;
  }

  async function countKeys() {
    total ??= await count(ranges);
    say(keys, number(total));
    return total;
  }

  function toggle() {
    setMeasuring(!isMeasuring);
    if (isMeasuring) {
      measure("all").catch(fail);
    } else {
      measuring.stop();
    }
  }

  /** @param {boolean} now */
  function setMeasuring(now) {
    isMeasuring = now;
    say(action, now ? "Stop" : "Measure");
  }

  /**
   * @param {string} figure
   * @param {string} note
   */
  function showPartial(figure, note) {
    say(estimate, figure);
    say(basis, note);
    if (!estimate.parentNode) { // The button stays in place, and keeps the focus.
      fill(bytes, estimate, h("small", null, basis, " ", action));
    }
  }

  /** @param {unknown} error */
  function fail(error) {
    if (!isAbort(error)) {
      setMeasuring(false);
      showPartial("unknown", reason(error));
    }
    return 0;
  }

  async function skip() {
    await countKeys();
    showPartial("", "not measured");
    return 0;
  }

  return {keys, bytes, sample: () => measure("sample").catch(fail), skip: () => skip().catch(fail)};
}
