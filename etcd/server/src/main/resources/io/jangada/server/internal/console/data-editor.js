// Changes, creates or deletes one key. The user's text stays in the field until the member has stored it.
import {hasEscapes, plainNotation, withEscapes} from "./data-bytes.js";
import {alertLine, attempt, button, field, input, keyName} from "./data-controls.js";
import {remove, write} from "./data-store.js";
import {differenceView, valueView} from "./data-value.js";
import {fill, h, say} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {KeyValue} from "./data-store.js" */

/** @typedef {{element: HTMLElement, isChanged: () => boolean}} Editor */

/**
 * The key to edit, or the first characters of the name of a new key.
 * @typedef {{key: Bytes} | {start: string}} Target
 */

/**
 * A text field for `value`, and one for the name of a new key. Both use one notation. Unless the user types, `bytes` returns exactly that value.
 * @param {Target} target
 * @param {Bytes} value
 */
function fields(target, value) {
  const start = "start" in target ? target.start : "", name = input({required: true, value: start, class: "key"});
  let notation = (hasEscapes(start) ? null : plainNotation(value)) ?? withEscapes;
  const text = h("textarea", {name: "value", rows: "6", class: "key", spellcheck: "false", autocapitalize: "none"});
  const hint = h("span");
  const bytes = () => notation.read(text.value);
  const escapes = h("input", {type: "checkbox", onchange: () => {
    // A stored value keeps its bytes. Text that the user has typed from scratch stays, and changes its meaning.
    const kept = value && bytes();
    notation = (escapes.checked ? null : plainNotation(kept)) ?? withEscapes;
    text.value = value ? notation.write(kept) : text.value;
    showNotation();
  }});

  function showNotation() {
    escapes.checked = notation === withEscapes;
    say(hint, `${"start" in target ? "In the key and the value" : notation.name}: ${escapes.checked
      ? "\\xNN is one byte, and \\x5c is a backslash." : "a backslash is stored as typed. Select Escapes to type a byte as \\xNN."}`);
  }

  text.value = notation.write(value);
  showNotation();
  return {
    bytes,
    key: () => "key" in target ? target.key : notation.read(name.value),
    isRenamed: () => name.value !== start,
    element: ["start" in target && field("Key", name), field("New value", text),
      h("p", {class: "notation quiet"}, hint, h("label", null, escapes, " Escapes"))],
  };
}

/**
 * @param {Target} edited
 * @param {KeyValue | null} seen the version that the page shows; null for a new key
 * @param {(key: Bytes, now: KeyValue | null, news: string) => void} show replaces the editor
 * @returns {Editor}
 */
export function editor(edited, seen, show) {
  const value = fields(edited, seen?.value ?? "");
  const problem = alertLine(), conflict = h("div", {class: "conflict"});
  const controls = h("fieldset");
  const isChanged = () => value.isRenamed() || value.bytes() !== (seen?.value ?? "");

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
    const target = value.key(), bytes = value.bytes();
    const {isDone, now} = await write(target, bytes, expected);
    if (isDone || now?.value === bytes) {
      show(target, now, isDone ? `Saved at revision ${now?.revision}.` : "The key already has this value.");
    } else {
      refuse("Nothing was saved.", now);
    }
  }

  /** @param {KeyValue} stored */
  async function erase(stored) {
    if (confirm(`Delete the key ${keyName(stored.key)}?`)) {
      const {now} = await remove(stored);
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
