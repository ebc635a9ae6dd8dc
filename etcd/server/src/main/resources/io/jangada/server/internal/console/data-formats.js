// Recognizes what a value is, and lays it out for reading. Editing never uses this layout.
import {hexOf, oneLine, plainNotation, textOf, visible} from "./data-bytes.js";

/** @import {Bytes} from "./data-bytes.js" */

/**
 * What a value is. `text` is null if only its bytes can be shown.
 * @typedef {{name: string, text: string | null, isJson: boolean}} Format
 */

/** Kubernetes puts these bytes before a message `runtime.Unknown` (k8s.io/apimachinery: protoEncodingPrefix). */
const kubernetesMagic = "k8s\0";
/** Its encryption at rest writes the provider and a version first (k8s.io/apiserver: PrefixTransformer). */
const kubernetesEncrypted = /^k8s:enc:(\w{1,32}):v\d+:/;
/** Control characters that texts do not have. Logs have escape characters. */
// eslint-disable-next-line no-control-regex -- It looks for control characters.
const binary = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
/** Indentation makes deeply nested JSON many times longer. */
const jsonCharsMax = 8 << 20;
const hexRowBytes = 16;

/**
 * @param {Bytes} value
 * @returns {Format}
 */
export function formatOf(value) {
  const kubernetes = kubernetesName(value);
  const text = kubernetes || binary.test(value) ? null : textOf(value);
  if (text === null) {
    return {name: kubernetes ?? "Binary", text, isJson: false};
  }
  const json = indented(text.replace(/^\ufeff/, ""));
  if (json !== null) {
    return {name: "JSON", text: visible(json), isJson: true};
  }
  const plain = plainNotation(value);
  return {name: plain?.name ?? "Text, with non-printable characters as \\xNN", text: plain?.write(value) ?? visible(text), isJson: false};
}

/**
 * An object or array with one member on each line; null for other texts. It moves only white space. `JSON.stringify` would round long
 * numbers, reorder numeric names, and drop repeated ones.
 * @param {string} text
 */
function indented(text) {
  try {
    if (!/^\s*[{[]/.test(text) || !JSON.parse(text)) {
      return null;
    }
  } catch {
    return null;
  }
  let out = "", depth = 0;
  const newLine = () => `\n${"  ".repeat(depth)}`;
  for (const [token] of text.matchAll(jsonToken)) {
    if (token === "{" || token === "[") {
      depth++;
      out += token + newLine();
    } else if (token === "}" || token === "]") {
      depth--;
      out += newLine() + token;
    } else {
      out += token === "," ? token + newLine() : token === ":" ? ": " : token[0] === '"' ? token : token.replace(/\s+/, "");
    }
    if (out.length > jsonCharsMax) {
      return null;
    }
  }
  return out;
}

/**
 * Names a value of Kubernetes; null for others. `Unknown` has a `TypeMeta` in field 1, which has `apiVersion` in 1 and `kind` in 2.
 * @param {Bytes} value
 */
function kubernetesName(value) {
  const provider = kubernetesEncrypted.exec(value)?.[1];
  if (provider) {
    return `Encrypted by Kubernetes (${provider})`;
  }
  const type = value.startsWith(kubernetesMagic) ? protobufField(value.slice(kubernetesMagic.length), 1) : null;
  const version = type && protobufField(type, 1), kind = type && protobufField(type, 2);
  return version && kind ? `Kubernetes ${oneLine(kind.slice(0, 100))}, ${oneLine(version.slice(0, 300))}, as protobuf` : null;
}

/**
 * The field `number` of a message whose fields all have a length; null if it is missing or cut off.
 * @param {Bytes} message
 * @param {number} number
 */
function protobufField(message, number) {
  let at = 0;
  const varint = () => {
    for (let value = 0, scale = 1; at < message.length; scale *= 128) {
      const byte = message.charCodeAt(at++);
      value += byte % 128 * scale;
      if (byte < 128) {
        return value;
      }
    }
    return NaN;
  };
  for (;;) {
    const tag = varint(), length = varint();
    if (tag % 8 !== 2 || !(at + length <= message.length)) {
      return null;
    }
    if (tag === number * 8 + 2) {
      return message.slice(at, at + length);
    }
    at += length;
  }
}

/**
 * Rows with the offset, 16 bytes in hex, and the same as ASCII.
 * @param {Bytes} bytes
 */
export function hexDump(bytes) {
  const rows = [];
  for (let at = 0; at < bytes.length; at += hexRowBytes) {
    const row = bytes.slice(at, at + hexRowBytes);
    rows.push(`${at.toString(16).padStart(4, "0")}  ${Array.from(row, hexOf).join(" ").padEnd(3 * hexRowBytes)} ${row.replace(/[^ -~]/g, ".")}`);
  }
  return rows.join("\n");
}
