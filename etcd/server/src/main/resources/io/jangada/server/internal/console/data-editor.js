// Changes, creates or deletes one key. The user's text stays in the field until the member has stored it.
import {Refused, reason} from "./api.js";
import {plainNotation, withEscapes} from "./data-bytes.js";
import {alertLine, attempt, button, field, keyName} from "./data-controls.js";
import {remove, write} from "./data-store.js";
import {differenceView, valueView} from "./data-value.js";
import {fill, h, say} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {KeyValue, Outcome} from "./data-store.js" */

/** @typedef {{element: HTMLElement, isChanged: () => boolean}} Editor */

/**
 * A text field for `value`. Unless the user types, `bytes` returns exactly that value.
 * @param {Bytes} value
 */
function valueField(value) {
  let notation = plainNotation(value) ?? withEscapes;
  const text = h("textarea", {name: "value", rows: "6", class: "key", spellcheck: "false", autocapitalize: "none"});
  const hint = h("span", null, notation.name);
  const bytes = () => notation.read(text.value);
  const escapes = h("input", {type: "checkbox", checked: notation === withEscapes, onchange: () => {
    const now = bytes();
    notation = (escapes.checked ? null : plainNotation(now)) ?? withEscapes;
    text.value = notation.write(now);
    escapes.checked = notation === withEscapes;
    say(hint, notation.name);
  }});
  text.value = notation.write(value);
  return {text, bytes, element: h("div", null, field("New value", text),
    h("p", {class: "notation quiet"}, hint, h("label", null, escapes, " Escapes")))};
}

/**
 * Says so if a write that failed may still have happened.
 * @param {Promise<Outcome>} writing
 */
function outcomeOf(writing) {
  return writing.catch(error => {
    throw error instanceof Refused && error.code < 500 ? error
      : new Error(`The change may or may not have happened: ${reason(error)}. It is safe to retry.`);
  });
}

/**
 * @param {() => Bytes} key
 * @param {KeyValue | null} seen the version that the page shows; null for a new key
 * @param {(key: Bytes, now: KeyValue | null, news: string) => void} show replaces the editor
 * @returns {Editor}
 */
export function editor(key, seen, show) {
  const value = valueField(seen?.value ?? "");
  const problem = alertLine(), conflict = h("div", {class: "conflict"});
  const controls = h("fieldset");
  const isChanged = () => value.bytes() !== (seen?.value ?? "");

  /**
   * The fields are locked meanwhile: text typed now would vanish with the editor.
   * @param {() => Promise<void>} action
   */
  async function locked(action) {
    const focused = document.activeElement;
    controls.disabled = true;
    await attempt(problem, action);
    controls.disabled = false;
    if (focused instanceof HTMLElement && document.activeElement === document.body) {
      focused.focus();
    }
  }

  /** @param {KeyValue | null} expected */
  async function save(expected) {
    const target = key(), bytes = value.bytes();
    const {isDone, now} = await outcomeOf(write(target, bytes, expected));
    if (isDone || (seen && now?.value === bytes)) {
      show(target, now, isDone ? `Saved at revision ${now?.revision}.` : "The key already has this value.");
    } else {
      refuse("Nothing was saved.", now);
    }
  }

  /** @param {KeyValue} stored */
  async function erase(stored) {
    if (confirm(`Delete the key ${keyName(stored.key)}?`)) {
      const {now} = await outcomeOf(remove(stored));
      if (now) {
        refuse("Nothing was deleted.", now);
      } else {
        show(stored.key, null, "The key was deleted.");
      }
    }
  }

  /**
   * @param {string} result
   * @param {KeyValue | null} now
   */
  function refuse(result, now) {
    say(problem, `${result} ${!seen ? "This key already exists." : now ? `Another client changed the key at revision ${now.revision}.`
      : "Another client deleted the key, or its lease expired."}`);
    const question = now ? `Replace the value of revision ${now.revision} with yours?`
      : `Create the key again${seen?.lease === "0" ? "" : ", without a lease"}?`;
    fill(conflict, now && [h("h3", null, "The stored value"), valueView(now.value)],
      now && isChanged() && [h("h3", null, "Your changes to the stored value"), differenceView(now.value, value.bytes())],
      h("div", {class: "buttons"},
        seen && isChanged() && button(now ? "Replace it with mine" : "Create it again", () => confirm(question) && locked(() => save(now))),
        now && button("Open the stored version", () => (!isChanged() || confirm("Discard your changes?")) && show(now.key, now, ""))));
  }

  fill(controls, value.element, h("div", {class: "buttons"}, h("button", {class: "main"}, seen ? "Save" : "Create"),
    seen && button("Delete the key", () => locked(() => erase(seen)))), problem, conflict);
  return {isChanged, element: h("form", {class: "edit", onsubmit: event => {
    event.preventDefault();
    if (seen && !isChanged()) {
      say(problem, "Nothing to save: you have not changed the value.");
    } else {
      locked(() => save(seen));
    }
  }}, controls)};
}
