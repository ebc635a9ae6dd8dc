// Keys and values are bytes, not text. This module turns them into text for people and back, without changing a byte.

/**
 * A string with one character from 0 to 255 for each byte, as `atob` makes it. Such strings compare as the member's keys do.
 * @typedef {string} Bytes
 */

/**
 * A way to write a value in a text field.
 * @typedef {object} Notation
 * @property {string} name
 * @property {(bytes: Bytes) => string} write
 * @property {(text: string) => Bytes} read
 */

const byteOrderMark = "\xef\xbb\xbf";
/** Characters that a browser hides, or that turn the text around. Tabs, line feeds and the joiners of emoji are none of them. */
const hidden = /(?![\t\n]|\u200c|\u200d)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
/** A backslash that would begin an escape, what may be a character of UTF-8, or any byte that is no printable ASCII. */
const special = /\\(?=x[0-9a-fA-F]{2})|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]/g;
const decoder = new TextDecoder("utf-8", {ignoreBOM: true});
const encoder = new TextEncoder();

/** @param {Bytes} bytes */
export function array(bytes) {
  const all = new Uint8Array(bytes.length);
  for (let at = 0; at < all.length; at++) {
    all[at] = bytes.charCodeAt(at);
  }
  return all;
}

/**
 * @param {string} text
 * @returns {Bytes}
 */
export function utf8(text) {
  const all = encoder.encode(text);
  let bytes = "";
  for (let at = 0; at < all.length; at += 4096) {
    bytes += String.fromCharCode(...all.subarray(at, at + 4096));
  }
  return bytes;
}

/**
 * The text that `bytes` encode; null if they are no UTF-8.
 * @param {Bytes} bytes
 */
export function textOf(bytes) {
  const text = decoder.decode(array(bytes));
  return !text.includes("\ufffd") || utf8(text) === bytes ? text : null;
}

/** @param {string} byte */
export const hexOf = byte => byte.charCodeAt(0).toString(16).padStart(2, "0");

/** @param {Bytes} bytes */
const escapes = bytes => Array.from(bytes, byte => `\\x${hexOf(byte)}`).join("");

/**
 * `text` with \xNN in place of hidden characters.
 * @param {string} text
 */
export const visible = text => text.replace(hidden, char => escapes(utf8(char)));

/**
 * Any bytes as text, with \xNN for those that are no visible characters. `unescaped` returns the same bytes.
 * @param {Bytes} bytes
 */
export function escaped(bytes) {
  return bytes.replace(special, found => {
    const text = found.length > 1 ? textOf(found) : null;
    return found === "\n" || found === "\t" ? found : text === null ? escapes(found) : visible(text);
  });
}

/**
 * The same in one line, for a key.
 * @param {Bytes} bytes
 */
export const oneLine = bytes => escaped(bytes).replace(/[\t\n]/g, escapes);

/** @param {Bytes} bytes */
const resolved = bytes => bytes.replace(/\\x([0-9a-fA-F]{2})/g, (ignored, hex) => String.fromCharCode(parseInt(hex, 16)));

/**
 * @param {string} text
 * @returns {Bytes}
 */
export const unescaped = text => resolved(utf8(text));

/** @param {string} text */
export const hasEscapes = text => /\\x[0-9a-fA-F]{2}/.test(text);

/** @type {Record<string, string>} */
const controls = {a: "\x07", b: "\b", t: "\t", n: "\n", v: "\v", f: "\f", r: "\r"};

/**
 * A request as the member's log has it, but with its keys as the page writes them. The log uses the escapes of C.
 * @param {string} logged
 */
export const requestText = logged => logged.replace(/(?<=:")(?:[^"\\]|\\.)*/g, key =>
  oneLine(key.replace(/\\(?:([0-7]{3})|(.))/g, (ignored, octal, char) => octal ? String.fromCharCode(parseInt(octal, 8)) : controls[char] ?? char))
    .replaceAll('"', escapes));

/** @type {Notation} */
export const withEscapes = {name: "Binary", write: escaped, read: unescaped};

/**
 * `plain` with \xNN for a byte. It keeps the line ending and the byte order mark.
 * @param {Notation} plain
 * @returns {Notation}
 */
export const escaping = plain => ({name: plain.name, write: bytes => escaped(utf8(plain.write(bytes))), read: text => resolved(plain.read(text))});

/** @type {Notation} */
export const asTyped = {name: "Text", write: bytes => textOf(bytes) ?? "", read: utf8};

/**
 * The notation that shows `bytes` as plain text; null if there is none. A text field turns each CR and CRLF into a line feed. So the
 * notation remembers the line ending, and a byte order mark.
 * @param {Bytes} bytes
 * @returns {Notation | null}
 */
export function plainNotation(bytes) {
  const mark = bytes.startsWith(byteOrderMark) ? byteOrderMark : "";
  const ending = bytes.includes("\r\n") ? "\r\n" : "\n";
  /** @type {Notation} */
  const plain = {
    name: `Text${mark && ", with a byte order mark"}${ending === "\n" ? "" : ", CRLF line endings"}`,
    write: all => (textOf(all.slice(mark.length)) ?? "").replaceAll(ending, "\n"),
    read: text => mark + utf8(text.replaceAll("\n", ending)),
  };
  const text = plain.write(bytes);
  return plain.read(text) === bytes && text.search(hidden) < 0 ? plain : null;
}
