// A button that opens a panel of further controls. The browser closes the panel on Escape, or on a click elsewhere.
import {h} from "./dom.js";

const marginPixels = 8;

/**
 * @param {string} label
 * @param {number} widthPixels
 * @param {import("./dom.js").Child[]} content
 */
export function menu(label, widthPixels, ...content) {
  const opener = h("button", {type: "button", class: "opener"}, label);
  const panel = h("div", {class: "menu", popover: "auto"}, content);
  opener.popoverTargetElement = panel;
  panel.addEventListener("beforetoggle", () => {
    const {right, bottom} = opener.getBoundingClientRect();
    const width = Math.min(widthPixels, document.documentElement.clientWidth - 2 * marginPixels);
    panel.style.width = `${width}px`;
    panel.style.left = `${scrollX + Math.max(marginPixels, right - width)}px`;
    panel.style.top = `${scrollY + bottom + marginPixels}px`;
  });
  panel.addEventListener("click", ({target}) => {
    if (target instanceof Element && target.closest("button")) {
      panel.hidePopover();
    }
  });
  return {opener, element: h("div", null, opener, panel)};
}
