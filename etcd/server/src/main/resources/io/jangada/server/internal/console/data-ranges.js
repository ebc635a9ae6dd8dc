// Ranges of keys. The member refuses a range unless the user may read all of it, so the view asks only for the parts that the user may read.

/** @import {Bytes} from "./data-bytes.js" */

/**
 * The keys from `from` up to, but without, `to`.
 * @typedef {{from: Bytes, to: Bytes}} Range
 */

/** Sorts after all keys, because it is no byte. */
export const noEnd = "\u0100";

/** @type {Range} */
export const allKeys = {from: "\0", to: noEnd};

/**
 * @param {Bytes} key
 * @returns {Range}
 */
export const onlyKey = key => ({from: key, to: `${key}\0`});

/**
 * @param {Bytes} key
 * @returns {Range}
 */
export const keysAfter = key => ({from: `${key}\0`, to: noEnd});

/**
 * The keys that begin with `prefix`.
 * @param {Bytes} prefix
 * @returns {Range}
 */
export function prefixed(prefix) {
  let last = prefix.length - 1;
  while (prefix[last] === "\xff") {
    last--;
  }
  return {from: prefix || "\0", to: last < 0 ? noEnd : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1)};
}

/**
 * The parts of `ranges` that lie within `bounds`.
 * @param {Range[]} ranges
 * @param {Range} bounds
 * @returns {Range[]}
 */
export function within(ranges, bounds) {
  return ranges.map(({from, to}) => ({from: from > bounds.from ? from : bounds.from, to: to < bounds.to ? to : bounds.to}))
    .filter(({from, to}) => from < to);
}

/**
 * The same keys in ranges that are sorted and do not touch.
 * @param {Range[]} ranges
 */
export function merged(ranges) {
  /** @type {Range[]} */
  const all = [];
  for (const next of ranges.toSorted((one, other) => Number(one.from > other.from) - Number(one.from < other.from))) {
    const last = all.at(-1);
    if (!last || last.to < next.from) {
      all.push({...next});
    } else if (last.to < next.to) {
      last.to = next.to;
    }
  }
  return all;
}

/**
 * A range as the JSON API has it.
 * @param {Range} range
 */
export const toJson = ({from, to}) => ({key: btoa(from), range_end: btoa(to === noEnd ? "\0" : to)});

/**
 * @param {{key?: string, range_end?: string}} json
 * @returns {Range}
 */
export function fromJson({key = "", range_end: end = ""}) {
  const from = atob(key), to = atob(end);
  return to === "" ? onlyKey(from) : {from: from || "\0", to: to === "\0" ? noEnd : to};
}
