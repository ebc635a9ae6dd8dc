// The part "Keys" of the data view: the tree or a search on one side, and the open key on the other.
import {unescaped} from "./data-bytes.js";
import {alertLine, attempt, button, field, input} from "./data-controls.js";
import {keyPanel} from "./data-key.js";
import {prefixed, within} from "./data-ranges.js";
import {search} from "./data-search.js";
import {tree} from "./data-tree.js";
import {watchPanel} from "./data-watch.js";
import {fill, h} from "./dom.js";

/** @import {Rights} from "./data-rights.js" */

/** @param {Rights} rights */
export function keysPart(rights) {
  const prefix = input({type: "search", class: "key"}), wanted = input({type: "search", class: "key"}), inValues = h("input", {type: "checkbox"});
  const list = h("div"), problem = alertLine();
  const key = keyPanel(rights, () => list.contains(folders.element) && showTree());
  const folders = tree(rights.readable, key.open), live = watchPanel(rights.readable, key.open);
  let shownPrefix = "", stopSearch = () => {};

  const showTree = () => attempt(problem, () => folders.show(shownPrefix));

  function load() {
    stopSearch();
    folders.stop();
    shownPrefix = unescaped(prefix.value);
    const ranges = within(rights.readable, prefixed(shownPrefix));
    if (ranges.length === 0) {
      fill(list, h("p", null, shownPrefix ? "You do not have read permission for this prefix." : "You do not have read permission for any key."));
    } else if (wanted.value) {
      const started = search(ranges, {wanted: unescaped(wanted.value), content: inValues.checked ? "values" : "keys"}, key.open);
      stopSearch = started.stop;
      fill(list, started.element);
    } else {
      fill(folders.element, h("p", {class: "quiet"}, "Reading …"));
      fill(list, folders.element);
      showTree();
    }
  }

  const query = h("form", {class: "row", role: "search", onsubmit: event => {
    event.preventDefault();
    load();
  }}, field("Key prefix", prefix), field("Search text", wanted), h("label", {class: "check"}, inValues, "Search values too"),
  h("button", {class: "main"}, "Show"), button("Watch", () => live.start(unescaped(prefix.value))),
  rights.writable.length > 0 && button("New key", () => key.create(prefix.value)));

  return {
    element: h("div", null, query, live.element, key.problem,
      h("div", {class: "keys"}, key.element, h("section", {class: "panel", "aria-label": "Keys"}, problem, list))),
    load,
    isChanged: key.isChanged,
    stop() {
      stopSearch();
      folders.stop();
      live.stop();
    },
  };
}
