// The small parts that all panels of the data view share.
import {reason} from "./api.js";
import {oneLine} from "./data-bytes.js";
import {h, say} from "./dom.js";
import {number} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Attributes, Child} from "./dom.js" */

const keyBytesShown = 1024;

/**
 * Whether the page itself has ended the work that threw `error`.
 * @param {unknown} error
 */
export const isAbort = error => error instanceof DOMException && error.name === "AbortError";

/**
 * Runs `action`, and shows in `problem` why it failed.
 * @param {Element} problem
 * @param {() => Promise<unknown>} action
 */
export async function attempt(problem, action) {
  say(problem, "");
  try {
    await action();
  } catch (error) {
    if (!isAbort(error)) {
      say(problem, reason(error));
    }
  }
}

/** Work of which only the latest counts: `begin` aborts the work before. */
export function latest() {
  let current = new AbortController();
  return {
    begin() {
      current.abort();
      current = new AbortController();
      return current.signal;
    },
    stop: () => current.abort(),
  };
}

export const alertLine = () => h("p", {class: "problem", role: "alert"});

/**
 * @param {Child} label
 * @param {() => unknown} onclick
 * @param {Attributes} [more]
 */
export const button = (label, onclick, more) => h("button", {type: "button", onclick, ...more}, label);

/** @param {Attributes} [more] */
export const input = more => h("input", {autocomplete: "off", autocapitalize: "none", spellcheck: "false", ...more});

/**
 * @param {string} label
 * @param {HTMLElement} control
 */
export const field = (label, control) => h("label", null, label, control);

/**
 * A row of fields with a button that runs `submit`.
 * @param {string} label
 * @param {() => Promise<unknown>} submit
 * @param {Child[]} fields
 */
export function form(label, submit, ...fields) {
  const problem = alertLine();
  return h("form", {class: "row", "aria-label": label, onsubmit: event => {
    event.preventDefault();
    attempt(problem, submit);
  }}, fields, h("button", {class: "main"}, label), problem);
}

/** @param {Bytes} key */
export const keyName = key => oneLine(key.slice(0, keyBytesShown)) + (key.length > keyBytesShown ? "…" : "");

/** @param {Bytes} key */
export const keyText = key => h("span", {class: "key"}, keyName(key));

/**
 * A link that opens `key`.
 * @param {Bytes} key
 * @param {(key: Bytes) => unknown} open
 */
export const keyLink = (key, open) => button(keyText(key), () => open(key), {class: "link"});

/**
 * Such as "1 key" or "2 keys".
 * @param {number} count
 * @param {string} noun
 */
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;

/**
 * The ID of a lease as etcdctl prints it.
 * @param {string} id
 */
export const leaseName = id => BigInt.asUintN(64, BigInt(id)).toString(16);
