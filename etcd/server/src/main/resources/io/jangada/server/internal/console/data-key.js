// The panel of one key: its value, its history, and its editor.
import {array} from "./data-bytes.js";
import {button, keyName, keyText, leaseName, reader} from "./data-controls.js";
import {editor} from "./data-editor.js";
import {historyView} from "./data-history.js";
import {onlyKey, within} from "./data-ranges.js";
import {read, revisions} from "./data-store.js";
import {valueView} from "./data-value.js";
import {facts, fill, h} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Editor, Target} from "./data-editor.js" */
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
 * @param {(key: Bytes, now: KeyValue | null) => void} changed is called after the user has changed a key, or the open key was deleted
 */
export function keyPanel(rights, changed) {
  const element = h("section", {class: "panel opened", "aria-label": "Key details", hidden: true});
  const opening = reader(), checking = reader({isSilent: true}), outdated = h("p", {class: "problem", role: "status"});
  /** Says what is true of the version that the panel shows, until the key changes. */
  const remark = h("div");
  /** The open key, and the revision of its last change that the page knows of. @type {{key: Bytes, revision: string} | null} */
  let opened = null;
  /** @type {Editor | null} */
  let editing = null;
  const isChanged = () => editing?.isChanged() ?? false;
  const mayLeave = () => !isChanged() || confirm("Discard your unsaved changes?");

  /**
   * @param {Child} title
   * @param {Child[]} content
   */
  function present(title, ...content) {
    const hadFocus = element.contains(document.activeElement);
    checking.stop();
    fill(outdated);
    fill(element, h("div", {class: "top"}, h("h2", {tabindex: "-1"}, title), button("Close", close)), outdated, checking.element, content);
    element.hidden = false;
    if (hadFocus) {
      focus();
    }
  }

  const focus = () => element.querySelector("h2")?.focus();

  function close() {
    if (mayLeave()) {
      opening.stop();
      editing = opened = null;
      element.hidden = true;
      fill(element);
    }
  }

  /**
   * @param {Target} target
   * @param {KeyValue | null} stored
   */
  function edit(target, stored) {
    const own = editing = editor(target, stored, (key, now, news) => {
      if (editing === own) { // The user may have opened another key in the meantime.
        show(key, now, news);
        focus();
      }
      changed(key, now);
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
    opened = {key, revision: stored?.revision ?? "0"};
    if (within(rights.writable, onlyKey(key)).length > 0) {
      fill(form, (stored?.value.length ?? 0) <= editedAtOnceBytesMax ? edit({key}, stored)
        : h("div", {class: "buttons"}, button("Edit this large value", () => fill(form, edit({key}, stored)))));
    } else if (rights.edits) {
      fill(form, h("p", {class: "quiet"}, "You do not have write permission for this key."));
    }
    fill(remark, news ? h("p", {class: "news", role: "status"}, news) : !stored && h("p", null, "This key does not exist."));
    present(keyText(key), remark,
      stored && [facts([["Modified at revision", stored.revision], ["Created at revision", stored.created], ["Version", stored.version],
        stored.lease !== "0" && ["Lease", leaseName(stored.lease)]]), valueView(stored.value)],
      h("div", {class: "buttons"}, button("History", () => fill(past, historyView(key, stored))), stored && button("Download", () => download(stored))),
      past, form);
  }

  /** @param {Bytes} key */
  const open = key => opening.run(async signal => {
    const stored = await read(key);
    if (!signal.aborted && mayLeave()) {
      show(key, stored, "");
      focus();
    }
  });

  /**
   * Finds out whether the open key has changed. A new value never takes the place of the one that the user is reading, because Save and
   * Delete apply to the version that the user has seen.
   * @param {AbortSignal} signal
   */
  async function check(signal) {
    const own = opened;
    if (!own || within(rights.readable, onlyKey(own.key)).length === 0) {
      return;
    }
    const {ofKey} = await revisions(own.key), isGone = ofKey === "0";
    if (signal.aborted || opened !== own || ofKey === own.revision) {
      return;
    }
    own.revision = ofKey;
    const news = isGone ? "This key was deleted, or its lease has ended." : `This key has changed at revision ${ofKey}.`;
    if (isGone && !isChanged()) {
      show(own.key, null, news);
    } else {
      fill(remark);
      fill(outdated, news, " ", !isGone && button("Open the new version", () => open(own.key), {class: "link"}));
    }
    if (isGone) {
      changed(own.key, null);
    }
  }

  return {
    element,
    status: opening.element,
    isChanged,
    open,
    check: () => checking.run(check),
    isChecking: checking.isBusy,
    /** @param {string} start the first characters of the new key */
    create(start) {
      if (mayLeave()) {
        opening.stop();
        opened = null;
        present("New key", edit({start}, null));
        element.querySelector("input")?.focus();
      }
    },
  };
}
