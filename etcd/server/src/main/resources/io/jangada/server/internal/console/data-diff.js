// The difference between two lists of lines (Myers: An O(ND) Difference Algorithm and Its Variations, 1986).

/**
 * A line that both lists have (" "), or only the old one ("-"), or only the new one ("+").
 * @typedef {{sign: " " | "-" | "+", text: string}} Line
 */

/** Beyond these limits, the search for the shortest difference would stall the page. */
const editsMax = 1000;
const comparisonsMax = 10_000_000;

/**
 * The lines of both lists. If the search reaches a limit, all lines between the first and the last change count as changed.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {{lines: Line[], isShortest: boolean}}
 */
export function difference(before, after) {
  const both = Math.min(before.length, after.length);
  let head = 0, tail = 0;
  while (head < both && before[head] === after[head]) {
    head++;
  }
  while (head + tail < both && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail++;
  }
  const removed = before.slice(head, before.length - tail), added = after.slice(head, after.length - tail);
  const middle = shortest(removed, added);
  return {
    lines: signed(" ", before.slice(0, head)).concat(middle ?? signed("-", removed).concat(signed("+", added)),
      signed(" ", before.slice(before.length - tail))),
    isShortest: middle !== null || removed.length === 0 || added.length === 0,
  };
}

/**
 * @param {Line["sign"]} sign
 * @param {string[]} texts
 * @returns {Line[]}
 */
const signed = (sign, texts) => texts.map(text => ({sign, text}));

/**
 * A path takes `x` old lines and `x - k` new ones. Round `d` has the greatest `x` that `d` edits reach for each `k`, at `(k + d) / 2`.
 * @param {string[]} before
 * @param {string[]} after
 */
function shortest(before, after) {
  /** @type {Int32Array[]} */
  const rounds = [];
  for (let d = 0, comparisons = 0; d <= editsMax && comparisons < comparisonsMax; d++) {
    const last = rounds[d - 1], round = new Int32Array(d + 1);
    rounds.push(round);
    for (let at = 0; at <= d; at++) {
      const k = 2 * at - d;
      let x = d === 0 ? 0 : adds(last, at) ? last[at] : last[at - 1] + 1;
      while (x < before.length && x - k < after.length && before[x] === after[x - k]) {
        x++;
        comparisons++;
      }
      round[at] = x;
      if (x >= before.length && x - k >= after.length) {
        return path(rounds, at, before, after);
      }
    }
  }
  return null;
}

/**
 * Whether the best way to the place `at` of the round after `last` adds a line. Otherwise it removes one.
 * @param {Int32Array} last
 * @param {number} at
 */
const adds = (last, at) => at === 0 || (at < last.length && last[at - 1] < last[at]);

/**
 * Follows the rounds back from the place `end` of the last one.
 * @param {Int32Array[]} rounds
 * @param {number} end
 * @param {string[]} before
 * @param {string[]} after
 */
function path(rounds, end, before, after) {
  /** @type {Line[][]} */
  const parts = [];
  let at = end;
  for (let d = rounds.length - 1; d > 0; d--) {
    const last = rounds[d - 1], isAdded = adds(last, at), x = isAdded ? last[at] : last[at - 1] + 1;
    parts.push(signed(" ", before.slice(x, rounds[d][at])),
      isAdded ? signed("+", [after[x - (2 * at - d) - 1]]) : signed("-", [before[x - 1]]));
    at -= isAdded ? 0 : 1;
  }
  parts.push(signed(" ", before.slice(0, rounds[0][0])));
  return parts.reverse().flat();
}
