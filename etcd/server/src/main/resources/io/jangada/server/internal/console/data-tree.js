// The keys as a tree by "/". It reads only the folders that are open, and only a sample of each folder's keys.
import {button, counted, keyName, keyText, latest, reader} from "./data-controls.js";
import {onlyKey, prefixed, within} from "./data-ranges.js";
import {sizeCells} from "./data-sizes.js";
import {children, count} from "./data-store.js";
import {fill, h} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Range} from "./data-ranges.js" */

/** @typedef {{path: Bytes, isFolder: boolean}} Node */
/** @typedef {{readable: Range[], depth: number, signal: AbortSignal, budget: {bytes: number}}} Place */

const rowsAtOnce = 50;
/** A folder that is alone on its level opens by itself, down to this depth. */
const openedDepthMax = 8;
/** After the samples of one step have read so much, the remaining rows get a size only on request. */
const stepBytesMax = 16 << 20;
/** A browser has six connections to a member, and the rest of the page needs some. */
const samplesAtOnce = 2;

/**
 * Returns a function that reads a tree. Each tree has the same folders open as the one before.
 * @param {(key: Bytes) => unknown} open
 * @param {() => unknown} refresh reads the tree again
 */
export function tree(open, refresh) {
  /**
   * The number of rows in each open folder, so that a refresh shows the same ones; 0 if the user has closed the folder.
   * @type {Map<Bytes, number>}
   */
  const rowCounts = new Map();
  /** @type {Promise<unknown>[]} */
  const lanes = Array.from({length: samplesAtOnce}, () => Promise.resolve());

  /**
   * The rows below `prefix`.
   * @param {Bytes} prefix
   * @param {Place} place
   */
  async function level(prefix, {readable, depth, signal, budget}) {
    const list = h("ul"), extending = reader(), nodes = children(readable, prefix, signal);
    const more = button("More", () => extending.run(() => extend(rowsAtOnce, {bytes: stepBytesMax}), refresh), {hidden: true});
    let next = await nodes.next();

    /**
     * @param {number} wanted
     * @param {{bytes: number}} left
     */
    async function extend(wanted, left) {
      more.disabled = true; // After a failure it stays so: the walk has ended, and a retry begins a new one.
      for (let added = 0; added < wanted && !next.done; added++) {
        const node = next.value;
        next = await nodes.next();
        const isAlone = next.done === true && list.childElementCount === 0 && depth < openedDepthMax;
        list.append(await row(node, node.path.slice(depth > 0 ? prefix.length : 0), isAlone, {readable, depth: depth + 1, signal, budget: left}));
      }
      rowCounts.set(prefix, Math.max(rowsAtOnce, list.childElementCount));
      more.hidden = next.done === true;
      more.disabled = false;
    }

    await extend(rowCounts.get(prefix) || rowsAtOnce, budget);
    return h("div", null, list, more, extending.element);
  }

  /**
   * @param {Node} node
   * @param {Bytes} name
   * @param {boolean} isAlone
   * @param {Place} place
   */
  async function row({path, isFolder}, name, isAlone, place) {
    const {readable, signal, budget} = place;
    const cells = sizeCells(within(readable, isFolder ? prefixed(path) : onlyKey(path)), signal);
    lanes.push(Promise.resolve(lanes.shift()).then(async () => {
      const read = signal.aborted ? 0 : await (budget.bytes > 0 ? cells.sample() : cells.skip());
      budget.bytes -= read;
    }));
    const link = button(keyText(name || path), () => isFolder ? toggle() : open(path), {class: isFolder ? "folder" : "link", title: keyName(path)});
    const below = h("div", {class: "inside"}), opening = latest();

    /** @param {{bytes: number}} left */
    async function expand(left) {
      const own = AbortSignal.any([signal, opening.begin()]);
      link.setAttribute("aria-expanded", "true");
      const rows = await level(path, {...place, signal: own, budget: left});
      own.throwIfAborted();
      fill(below, rows);
    }

    function toggle() {
      if (link.getAttribute("aria-expanded") === "true") {
        opening.stop();
        rowCounts.set(path, 0);
        link.setAttribute("aria-expanded", "false");
        fill(below);
      } else {
        const expanding = reader();
        fill(below, expanding.element);
        expanding.run(() => expand({bytes: stepBytesMax}));
      }
    }

    if (isFolder) {
      link.setAttribute("aria-expanded", "false");
      if (rowCounts.get(path) ?? isAlone) {
        await expand(budget);
      }
    }
    return h("li", null, h("div", {class: "node"}, link, isFolder ? cells.keys : h("span"), cells.bytes), below);
  }

  /**
   * @param {Range[]} readable the keys with the prefix that the user may read
   * @param {Bytes} prefix
   * @param {AbortSignal} signal
   */
  async function read(readable, prefix, signal) {
    const total = await count(readable);
    const rows = await level(prefix, {readable, depth: 0, signal, budget: {bytes: stepBytesMax}});
    return h("div", {class: "tree"}, total === 0 ? h("p", null, prefix ? "No key has this prefix." : "There are no keys.") : [
      h("div", {class: "node heads"}, h("span", null, counted(total, "key")), h("span", {class: "count"}, "Keys"), h("span", {class: "size"}, "Size")),
      rows]);
  }

  return read;
}
