// The small parts that all panels of the data view share.
import {Refused, reason} from "./api.js";
import {hasEscapes, oneLine, unescaped} from "./data-bytes.js";
import {fill, h, say} from "./dom.js";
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
 * Shows in `problem` why something failed. After a denial, the event "denied" makes the view read the user's rights again.
 * @param {Element} problem
 * @param {unknown} error
 * @param {Child} [remedy]
 */
function report(problem, error, remedy) {
  const text = reason(error).replace(/^[a-z](?=[a-z ])/, first => first.toUpperCase());
  fill(problem, text.endsWith(".") ? text : `${text}.`, remedy && [" ", remedy]);
  if (error instanceof Refused && error.message.includes("permission denied")) {
    doubtRights(problem);
  }
}

/** @param {Element} place */
export const doubtRights = place => place.dispatchEvent(new Event("denied", {bubbles: true}));

/**
 * Runs `action`, and shows in `problem` why it failed. The user repeats it with the control that began it.
 * @param {Element} problem
 * @param {() => Promise<unknown>} action
 */
export async function attempt(problem, action) {
  say(problem, "");
  try {
    await action();
  } catch (error) {
    if (!isAbort(error)) {
      report(problem, error);
    }
  }
}

/**
 * Runs the reads for one place of the view. `element` shows that the latest one runs, or why it failed, with a button to retry.
 * A silent reader is for reads that the user has not asked for: `element` changes only when a read ends.
 */
export function reader({isSilent = false} = {}) {
  const status = h("p", {class: "quiet reading"}), problem = alertLine(), reads = latest();

  /**
   * @param {(signal: AbortSignal) => Promise<unknown>} read
   * @param {() => unknown} [retry]
   */
  async function run(read, retry = () => run(read)) {
    const signal = reads.begin();
    say(status, "Reading …");
    if (!isSilent) {
      fill(problem);
    }
    await read(signal).then(() => signal.aborted || fill(problem),
      error => signal.aborted || isAbort(error) || report(problem, error, button("Retry", retry, {class: "link retry"})));
    if (!signal.aborted) {
      fill(status);
    }
  }

  function stop() {
    reads.stop();
    fill(status);
    fill(problem);
  }

  return {element: h("div", null, !isSilent && status, problem), run, stop, isBusy: () => status.hasChildNodes()};
}

/**
 * Retries each read in `place` that has failed.
 * @param {Element} place
 */
export function retryReads(place) {
  place.querySelectorAll("button.retry").forEach(one => /** @type {HTMLElement} */ (one).click());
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
 * A line that says how the page reads the text of `fields`, while one of them has an escape.
 * @param {HTMLInputElement[]} fields
 */
export function escapesNote(...fields) {
  const note = h("p", {class: "quiet escapes", role: "status"});
  const update = () => fill(note, fields.filter(one => hasEscapes(one.value)).slice(0, 1).map(one =>
    ["\\xNN is one byte, so this means ", keyText(unescaped(one.value)), ". For a backslash before an x, type \\x5c."]));
  fields.forEach(one => one.addEventListener("input", update));
  return note;
}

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
