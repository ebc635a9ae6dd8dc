// The panel of one key: its value, its history, and its editor.
import {array, unescaped} from "./data-bytes.js";
import {alertLine, attempt, button, field, input, keyName, keyText, latest, leaseName} from "./data-controls.js";
import {editor} from "./data-editor.js";
import {historyView} from "./data-history.js";
import {onlyKey, within} from "./data-ranges.js";
import {read} from "./data-store.js";
import {valueView} from "./data-value.js";
import {facts, fill, h} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Editor} from "./data-editor.js" */
/** @import {Rights} from "./data-rights.js" */
/** @import {KeyValue} from "./data-store.js" */
/** @import {Child} from "./dom.js" */

/** A browser needs seconds to lay out a text field with a larger value. So such a value gets its field only on request. */
const editedAtOnceBytesMax = 64 << 10;

/** @param {KeyValue} stored */
function download({key, value}) {
  const address = URL.createObjectURL(new Blob([array(value)], {type: "application/octet-stream"}));
  h("a", {href: address, download: keyName(key.slice(key.lastIndexOf("/") + 1)) || "value"}).click();
  URL.revokeObjectURL(address);
}

/**
 * @param {Rights} rights
 * @param {() => void} changed is called after the user has changed a key
 */
export function keyPanel(rights, changed) {
  const element = h("section", {class: "panel opened", "aria-label": "Key details", hidden: true});
  const problem = alertLine(), opening = latest();
  /** @type {Editor | null} */
  let editing = null;
  const isChanged = () => editing?.isChanged() ?? false;
  const mayLeave = () => !isChanged() || confirm("Discard your unsaved changes?");

  /**
   * @param {Child} title
   * @param {Child[]} content
   */
  function present(title, ...content) {
    const heading = h("h2", {tabindex: "-1"}, title);
    fill(element, h("div", {class: "top"}, heading, button("Close", close)), content);
    element.hidden = false;
    heading.focus();
  }

  function close() {
    if (mayLeave()) {
      opening.stop();
      editing = null;
      element.hidden = true;
      fill(element);
    }
  }

  /**
   * @param {() => Bytes} key
   * @param {KeyValue | null} stored
   */
  function edit(key, stored) {
    const own = editing = editor(key, stored, (...result) => {
      if (editing === own) { // The user may have opened another key in the meantime.
        show(...result);
      }
      changed();
    });
    return own.element;
  }

  /**
   * @param {Bytes} key
   * @param {KeyValue | null} stored
   * @param {string} news
   */
  function show(key, stored, news) {
    const past = h("div"), form = h("div");
    editing = null;
    if (within(rights.writable, onlyKey(key)).length > 0) {
      fill(form, (stored?.value.length ?? 0) <= editedAtOnceBytesMax ? edit(() => key, stored)
        : h("div", {class: "buttons"}, button("Edit this large value", () => fill(form, edit(() => key, stored)))));
    } else if (rights.edits) {
      fill(form, h("p", {class: "quiet"}, "You do not have write permission for this key."));
    }
    present(keyText(key), news && h("p", {class: "news", role: "status"}, news),
      stored ? [facts([["Modified at revision", stored.revision], ["Created at revision", stored.created], ["Version", stored.version],
        stored.lease !== "0" && ["Lease", leaseName(stored.lease)]]), valueView(stored.value)] : !news && h("p", null, "This key does not exist."),
      h("div", {class: "buttons"}, button("History", () => fill(past, historyView(key, stored))), stored && button("Download", () => download(stored))),
      past, form);
  }

  return {
    element,
    problem,
    isChanged,
    /** @param {Bytes} key */
    open: key => attempt(problem, async () => {
      const signal = opening.begin(), stored = await read(key);
      if (!signal.aborted && mayLeave()) {
        show(key, stored, "");
      }
    }),
    /** @param {string} start the first characters of the new key */
    create(start) {
      if (mayLeave()) {
        opening.stop();
        const name = input({required: true, value: start, class: "key"}), form = edit(() => unescaped(name.value), null);
        form.firstElementChild?.prepend(field("Key", name));
        present("New key", form);
        name.focus();
      }
    },
  };
}
