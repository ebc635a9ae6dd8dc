// Elements are made of nodes, never of text that the browser reads as HTML: users' keys and values stay text.

function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else if (value === true) {
      element.setAttribute(name, "");
    } else if (value !== false && value !== undefined && value !== null) {
      element.setAttribute(name, value);
    }
  }
  fill(element, children);
  return element;
}

/** Replaces the children of `element`. It leaves out null, undefined and false, which the browser would show as words. */
export function fill(element, ...children) {
  element.replaceChildren(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false));
}

/** An HTML element; `onclick` and the like are listeners, true and false switch an attribute on and off. */
export function h(tag, attributes, ...children) {
  return build(document.createElement(tag), attributes, children);
}

/** The same in SVG. */
export function s(tag, attributes, ...children) {
  return build(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/** Sets a text only if it is another one: screen readers and selections stay undisturbed. */
export function say(element, text) {
  if (element.textContent !== String(text)) {
    element.textContent = text;
  }
}

/** A table; each row is an array of cells, which are texts or nodes. */
export function table(caption, heads, rows) {
  return h("div", {class: "scroll", tabindex: "0", role: "region", "aria-label": caption},
    h("table", null,
      h("caption", null, caption),
      h("thead", null, h("tr", null, heads.map(head => h("th", {scope: "col"}, head)))),
      h("tbody", null, rows.map(row => h("tr", null, row.map((cell, at) =>
        at === 0 ? h("th", {scope: "row"}, cell) : h("td", null, cell)))))));
}

/** Terms and what they are. */
export function facts(pairs) {
  return h("dl", {class: "facts"}, pairs.filter(pair => pair).map(([term, text]) =>
    h("div", null, h("dt", null, term), h("dd", null, text))));
}
