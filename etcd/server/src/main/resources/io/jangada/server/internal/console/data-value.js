// Shows a value, and the difference between two values. Both are cut to a length that keeps the page quick.
import {escaped} from "./data-bytes.js";
import {counted} from "./data-controls.js";
import {difference} from "./data-diff.js";
import {formatOf, hexDump} from "./data-formats.js";
import {h} from "./dom.js";
import {size} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Line} from "./data-diff.js" */

const textCharsMax = 100_000;
const hexBytesMax = 16 << 10;
const contextLines = 3;
const diffRowsMax = 1000;
/** A longer line is compared in pieces, so that a small change does not mark all of it. */
const linePieces = /[^]{1,400}/gu;

/** @param {Bytes} value */
export function valueView(value) {
  if (value === "") {
    return h("p", {class: "quiet"}, "The value is empty.");
  }
  const {name, text} = formatOf(value);
  const isCut = text === null ? value.length > hexBytesMax : text.length > textCharsMax;
  return h("div", {class: "value"},
    h("p", {class: "quiet"}, h("strong", null, name), ` · ${size(value.length)}`, isCut && " · Only the beginning is shown."),
    h("pre", {class: text === null && "hex", tabindex: "0"}, text?.slice(0, textCharsMax) ?? hexDump(value.slice(0, hexBytesMax))));
}

/**
 * The lines that turn `before` into `after`. JSON is compared as formatted, all else byte by byte.
 * @param {Bytes} before
 * @param {Bytes} after
 */
export function differenceView(before, after) {
  if (before === after) {
    return h("p", {class: "quiet"}, "The values are the same.");
  }
  const old = formatOf(before), now = formatOf(after);
  const isFormatted = old.isJson && now.isJson && old.text !== now.text;
  const {lines, isShortest} = isFormatted
    ? difference(linesOf(old.text ?? ""), linesOf(now.text ?? ""))
    : difference(linesOf(escaped(before)), linesOf(escaped(after)));
  const shown = rows(lines);
  /** @param {Line["sign"]} sign */
  const total = sign => counted(lines.filter(line => line.sign === sign).length, "line");
  return h("div", null,
    h("p", {class: "quiet"}, `${total("-")} removed, ${total("+")} added.`,
      before.endsWith("\n") !== after.endsWith("\n") && ` Only the ${after.endsWith("\n") ? "new" : "old"} value ends with a line feed.`,
      !isShortest && " The values differ too much for a minimal diff.",
      shown.length > diffRowsMax && " Only the first changes are shown."),
    h("pre", {class: "diff", tabindex: "0"}, shown.slice(0, diffRowsMax)));
}

/**
 * The pieces keep their line feeds: a line feed is a change, too.
 * @param {string} text
 */
const linesOf = text => text.split(/(?<=\n)/).flatMap(line => line.match(linePieces) ?? []);

/**
 * The changed lines with their neighbours, and a mark for each gap. It stops soon after the limit.
 * @param {Line[]} lines
 */
function rows(lines) {
  const all = [];
  let wasShown = true;
  for (let at = 0; at < lines.length && all.length <= diffRowsMax; at++) {
    const {sign, text} = lines[at];
    const isShown = lines.slice(Math.max(0, at - contextLines), at + contextLines + 1).some(near => near.sign !== " ");
    if (isShown) {
      all.push(h(sign === "-" ? "del" : sign === "+" ? "ins" : "span", null, `${sign} ${text.replace(/\n$/, "")}`));
    } else if (wasShown) {
      all.push(h("span", {class: "quiet"}, "  ⋯"));
    }
    wasShown = isShown;
  }
  return all;
}
