// The part "Keys" of the data view: the tree or a search on one side, and the open key on the other.
import {unescaped} from "./data-bytes.js";
import {button, doubtRights, escapesNote, field, input, reader} from "./data-controls.js";
import {keyPanel} from "./data-key.js";
import {prefixed, within} from "./data-ranges.js";
import {search} from "./data-search.js";
import {revisions} from "./data-store.js";
import {tree} from "./data-tree.js";
import {watchPanel} from "./data-watch.js";
import {fill, h} from "./dom.js";
import {number} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Rights} from "./data-rights.js" */
/** @import {KeyValue} from "./data-store.js" */

/** @param {Rights} rights may change while the part is open */
export function keysPart(rights) {
  const prefix = input({type: "search", class: "key"}), wanted = input({type: "search", class: "key"}), inValues = h("input", {type: "checkbox"});
  const list = h("div"), listing = reader(), asOf = h("p", {class: "quiet as-of"});
  const key = keyPanel(rights, changed), folders = tree(key.open, refresh), live = watchPanel(rights, key.open);
  /** The query that the list shows. The user may have typed another one since. */
  let shown = {prefix: "", wanted: "", inValues: false};
  /** @type {ReturnType<typeof search> | null} */
  let searching = null;
  let listedRevision = 0, checkedRevision = 0;

  function load() {
    shown = {prefix: unescaped(prefix.value), wanted: unescaped(wanted.value), inValues: inValues.checked};
    fill(list);
    refresh();
    key.check();
  }

  function refresh() {
    searching?.stop();
    searching = null;
    listedRevision = 0;
    listing.run(signal => readList(signal).catch(error => {
      if (!signal.aborted) { // The old rows may be wrong.
        fill(list);
        fill(asOf);
      }
      throw error;
    }));
  }

  /** @param {AbortSignal} signal */
  async function readList(signal) {
    const ranges = within(rights.readable, prefixed(shown.prefix));
    if (ranges.length === 0) {
      fill(asOf);
      fill(list, h("p", null, shown.prefix ? "You do not have read permission for this prefix." : "You do not have read permission for any key."));
      doubtRights(list);
      return;
    }
    const {ofStore} = await revisions(ranges[0].from);
    const rows = shown.wanted ? null : await folders(ranges, shown.prefix, signal);
    signal.throwIfAborted();
    searching = rows ? null : search(ranges, {wanted: shown.wanted, content: shown.inValues ? "values" : "keys"}, key.open);
    listedRevision = ofStore;
    fill(asOf, `Read at revision ${number(ofStore)} or later.`);
    fill(list, rows ?? searching?.element);
  }

  /**
   * A search may have read for a long time, so it does not begin again.
   * @param {Bytes} name
   * @param {KeyValue | null} now
   */
  function changed(name, now) {
    if (searching) {
      searching.update(name, now);
    } else {
      refresh();
    }
  }

  const query = h("form", {class: "row", role: "search", onsubmit: event => {
    event.preventDefault();
    load();
  }}, field("Key prefix", prefix), field("Search text", wanted), h("label", {class: "check"}, inValues, "Search values too"),
  h("button", {class: "main"}, "Show"), button("Watch", () => live.start(unescaped(prefix.value))));
  const create = button("New key", () => key.create(prefix.value));
  query.append(create, escapesNote(prefix, wanted));

  return {
    element: h("div", null, query, live.element, key.status,
      h("div", {class: "keys"}, key.element, h("section", {class: "panel", "aria-label": "Keys"}, asOf, listing.element, list))),
    load() {
      create.hidden = rights.writable.length === 0;
      load();
    },
    /** @param {number} revision the store's */
    update(revision) {
      if (listedRevision > 0 && revision > listedRevision && !asOf.firstElementChild) {
        asOf.append(" The store has changed. ", button("Refresh", refresh, {class: "link"}));
      }
      if (revision !== checkedRevision && !key.isChecking()) {
        checkedRevision = revision;
        key.check();
      }
    },
    isChanged: key.isChanged,
    stop() {
      searching?.stop();
      listing.stop();
      live.stop();
    },
  };
}
