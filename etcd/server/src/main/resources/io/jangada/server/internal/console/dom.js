// Elements are made of nodes, never of text that the browser reads as HTML: users' keys and values stay text.

/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */
/** @typedef {Node | string | number | false | null | undefined | readonly unknown[]} Child */

/**
 * @template {Element} T
 * @param {T} element
 * @param {Attributes | null | undefined} attributes
 * @param {Child[]} children
 */
function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (typeof value === "function") {
      element.addEventListener(name.slice(2), value);
    } else if (value === true) {
      element.setAttribute(name, "");
    } else if (value !== false && value !== undefined && value !== null) {
      element.setAttribute(name, String(value));
    }
  }
  fill(element, children);
  return element;
}

/**
 * Replaces the children of `element`. It leaves out null, undefined and false, which the browser would show as words.
 * @param {Element} element
 * @param {Child[]} children
 */
export function fill(element, ...children) {
  element.replaceChildren(.../** @type {unknown[]} */ (children).flat(Infinity)
    .filter(child => child !== null && child !== undefined && child !== false)
    .map(child => child instanceof Node ? child : String(child)));
}

/**
 * An HTML element; `onclick` and the like are listeners, true and false switch an attribute on and off.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Attributes | null} [attributes]
 * @param {Child[]} children
 */
export function h(tag, attributes, ...children) {
  return build(document.createElement(tag), attributes, children);
}

/**
 * The same in SVG.
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Attributes | null} [attributes]
 * @param {Child[]} children
 */
export function s(tag, attributes, ...children) {
  return build(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/**
 * Sets a text only if it is another one: screen readers and selections stay undisturbed.
 * @param {Node} element
 * @param {string | number} text
 */
export function say(element, text) {
  if (element.textContent !== String(text)) {
    element.textContent = String(text);
  }
}

/**
 * A table; each row is an array of cells.
 * @param {string} caption
 * @param {Child[]} heads
 * @param {Child[][]} rows
 */
export function table(caption, heads, rows) {
  return h("div", {class: "scroll", tabindex: "0", role: "region", "aria-label": caption},
    h("table", null,
      h("caption", null, caption),
      h("thead", null, h("tr", null, heads.map(head => h("th", {scope: "col"}, head)))),
      h("tbody", null, rows.map(row => h("tr", null, row.map((cell, at) =>
        at === 0 ? h("th", {scope: "row"}, cell) : h("td", null, cell)))))));
}

/**
 * Pairs of a term and what it is. It leaves out those that are false or missing.
 * @param {(Child[] | false | null | undefined)[]} pairs
 */
export function facts(pairs) {
  return h("dl", {class: "facts"}, pairs.map(pair =>
    pair && h("div", null, h("dt", null, pair[0]), h("dd", null, pair[1]))));
}
