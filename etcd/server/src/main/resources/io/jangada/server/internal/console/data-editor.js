// Changes, creates or deletes one key. The user's text stays in the field until the member has stored it.
import {Refused} from "./api.js";
import {asTyped, escaping, plainNotation, withEscapes} from "./data-bytes.js";
import {alertLine, attempt, button, field, input, keyName} from "./data-controls.js";
import {remove, write} from "./data-store.js";
import {differenceView, valueView} from "./data-value.js";
import {fill, h, say} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {KeyValue, Outcome} from "./data-store.js" */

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
  const plain = plainNotation(value), escaped = plain ? escaping(plain) : withEscapes;
  let notation = plain ?? escaped;
  const text = h("textarea", {name: "value", rows: "6", class: "key", spellcheck: "false", autocapitalize: "none"});
  const hint = h("span");
  const bytes = () => notation.read(text.value);
  const escapes = h("input", {type: "checkbox", onchange: () => {
    // An unedited value keeps its bytes, so a binary one keeps its escapes. Edited text stays, and changes its meaning.
    if (text.value === notation.write(value)) {
      notation = escapes.checked ? escaped : plain ?? escaped;
      text.value = notation.write(value);
    } else {
      notation = escapes.checked ? escaped : plain ?? asTyped;
    }
    showNotation();
  }});

  function showNotation() {
    escapes.checked = notation === escaped;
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
 * A change whose outcome is unknown. `value` is null for a deletion.
 * @typedef {{key: Bytes, value: Bytes | null, expected: KeyValue | null}} Attempt
 */

/**
 * Whether the key is as `attempt` would have left it.
 * @param {Attempt} attempt
 * @param {KeyValue | null} now
 */
function isResultOf({key, value, expected}, now) {
  return now ? now.key === key && now.value === value && now.created === (expected?.created ?? now.revision)
    && (!expected || BigInt(now.version) === BigInt(expected.version) + 1n) : value === null;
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
  /** While there are any, the store may hold one of them in place of `seen`. @type {Attempt[]} */
  const unknown = [];
  const isChanged = () => value.isRenamed() || value.bytes() !== (seen?.value ?? "") || unknown.some(one => one.value !== null);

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

  /**
   * Sends a change. If an earlier Save has succeeded without a response, the change applies to the version that this Save wrote.
   * An earlier Create does not count: another client may have created the key with the same value.
   * @param {Attempt} change
   * @returns {Promise<Outcome>}
   */
  async function send(change) {
    const {key, value: bytes, expected} = change;
    const outcome = await (bytes === null ? remove(key, expected) : write(key, bytes, expected)).catch(error => {
      if (!(error instanceof Refused)) {
        unknown.push(change);
      }
      throw error;
    });
    const {isDone, now} = outcome;
    return !isDone && now && now.value !== bytes && unknown.some(one => one.expected && isResultOf(one, now)) ? send({...change, expected: now}) : outcome;
  }

  /** @param {KeyValue | null} expected */
  async function save(expected) {
    const target = expected?.key ?? value.key(), bytes = value.bytes();
    const {isDone, now} = await send({key: target, value: bytes, expected});
    if (isDone || now?.value === bytes) {
      show(target, now, isDone ? `Saved at revision ${now?.revision}.` : "The key already has this value.");
    } else {
      refuse("Nothing was saved.", now);
    }
  }

  /** @param {KeyValue} stored */
  async function erase(stored) {
    if (confirm(`Delete the key ${keyName(stored.key)}?`)) {
      const {now} = await send({key: stored.key, value: null, expected: stored});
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
    const mayBeOwn = unknown.some(one => isResultOf(one, now));
    say(problem, `${result} ${mayBeOwn ? `Your earlier attempt has probably ${now ? "created" : "deleted"} the key.` : !seen ? "This key already exists."
      : now ? `Another client changed the key at revision ${now.revision}.` : "Another client deleted the key, or its lease expired."}`);
    const question = now ? `Replace the value of revision ${now.revision} with yours?`
      : `Create the key again${seen?.lease === "0" ? "" : ", without a lease"}?`;
    fill(conflict, now && [h("h3", null, "The stored value"), valueView(now.value)],
      now && isChanged() && [h("h3", null, "Your changes to the stored value"), differenceView(now.value, value.bytes())],
      h("div", {class: "buttons"},
        (mayBeOwn || seen && isChanged())
          && button(now ? "Replace it with mine" : "Create it again", () => confirm(question) && locked(() => save(now))),
        now && button("Open the stored version", () => (!isChanged() || confirm("Discard your changes?")) && show(now.key, now, ""))));
  }

  fill(controls, value.element, h("div", {class: "buttons"}, h("button", {class: "main"}, seen ? "Save" : "Create"),
    seen && button("Delete the key", () => locked(() => erase(seen)))), problem, conflict);
  return {isChanged, element: h("form", {class: "edit", onsubmit: event => {
    event.preventDefault();
    if (seen && !isChanged() && unknown.length === 0) {
      say(problem, "Nothing to save: you have not changed the value.");
    } else {
      locked(() => save(seen));
    }
  }}, controls)};
}
