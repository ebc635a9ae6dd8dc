// Draws the parts of a member and the arrows between them, and lights a way through them.
import {fill, h, s} from "./dom.js";
import {along, flows, parts} from "./parts.js";
import {narrow, wide} from "./plans.js";

/** @import {Child} from "./dom.js" */
/** @import {Plan} from "./plans.js" */

/** In a narrower window, the text of the wide plan would be too small. flow.css has the same limit. */
const phone = matchMedia("(max-width: 999px)");

/**
 * @param {HTMLElement} element
 * @param {Plan} plan
 * @param {number[]} frame x and y, and perhaps width and height
 */
function place(element, plan, frame) {
  ["left", "top", "width", "height"].slice(0, frame.length).forEach((side, at) =>
    element.style.setProperty(side, `${100 * frame[at] / (at % 2 === 0 ? plan.width : plan.height)}%`));
  return element;
}

/**
 * An arrow through `corners`. Its tip is a line of its own, so that it takes the arrow's colour in every browser.
 * @param {string} name
 * @param {string} corners
 */
function arrow(name, corners) {
  const [[fromX, fromY], [x, y]] = corners.split(" ").slice(-2).map(corner => corner.split(",").map(Number));
  const [backX, backY] = [Math.sign(fromX - x), Math.sign(fromY - y)];
  const barb = (/** @type {number} */ side) => `${x + 8 * backX + side * backY},${y + 8 * backY + side * backX}`;
  const flow = Object.keys(flows).find(one => along(flows[one].way).has(name)) ?? "reads";
  return s("g", {class: `arrow ${flow}`, "data-arrow": name},
    s("polyline", {points: corners}), s("polygon", {points: `${barb(-5)} ${x},${y} ${barb(5)}`}));
}

/** @param {(part: string) => void} choose gets the part that the user has chosen */
export function picture(choose) {
  const element = h("div", {class: "picture", role: "group", "aria-label": "The components of a member and the data flow between them"});
  const boxes = new Map(Object.entries(parts).map(([id, part]) => {
    const figures = h("div", {class: "figures"});
    const box = h("div", {class: part.holds ? "box holds" : "box", "data-box": id},
      h("button", {type: "button", onclick: () => choose(id)}, h("strong", null, part.name), " ",
        h("code", null, part.type.split(/(?=\.)/).map(word => [h("wbr"), word]))), figures);
    return [id, {box, figures}];
  }));
  let lit = {way: "", flow: ""};

  function draw() {
    const plan = phone.matches ? narrow : wide;
    element.dataset.plan = plan.name;
    element.style.setProperty("aspect-ratio", `${plan.width} / ${plan.height}`);
    element.style.setProperty("--units", String(plan.width));
    fill(element, [...boxes].map(([id, {box}]) => place(box, plan, plan.boxes[id])),
      s("svg", {viewBox: `0 0 ${plan.width} ${plan.height}`, "aria-hidden": "true"},
        Object.entries(plan.arrows).map(([name, corners]) => arrow(name, corners))),
      plan.words.map(([text, x, y]) => place(h("span", {class: "word"}, text), plan, [x, y])));
    light(lit.way, lit.flow);
  }

  /**
   * Lights `way` in the colour of `flow`, and dims the rest. An empty way shows all flows alike.
   * @param {string} way
   * @param {string} flow
   */
  function light(way, flow) {
    lit = {way, flow};
    element.dataset.flow = flow;
    element.classList.toggle("dimmed", way !== "");
    const on = along(way);
    for (const one of element.querySelectorAll("[data-box], [data-arrow]")) {
      one.classList.toggle("lit", on.has(one.getAttribute("data-box") ?? one.getAttribute("data-arrow") ?? ""));
    }
  }

  phone.addEventListener("change", draw);
  draw();
  return {
    element,
    light,
    stop: () => phone.removeEventListener("change", draw),
    /**
     * @param {Record<string, Child>} figures what stands in each part
     * @param {string} busy the way on which something moves now
     */
    show(figures, busy) {
      boxes.forEach((box, id) => fill(box.figures, figures[id]));
      const moving = along(busy);
      for (const one of element.querySelectorAll("[data-arrow]")) {
        one.classList.toggle("busy", moving.has(one.getAttribute("data-arrow") ?? ""));
      }
    },
  };
}
