// The first view: the members with their logs side by side, and a sequence diagram of the messages between them.
import {fill, h, say} from "./dom.js";
import {liveMessages, tracedMessages} from "./messages.js";
import {scene} from "./scene.js";

/** @import {Seen} from "./members.js" */
/** @import {Arrow} from "./messages.js" */
/** @import {About, View} from "./types.js" */

const hint = "Each column shows a member and the newest entries of its Raft log. The arrows show the messages that the members exchange.";

/**
 * Each member has two grid columns, and its lifeline runs between them.
 * @param {Arrow} arrow
 * @param {number} row
 * @param {Seen[]} members
 */
function drawn({from, to, labels, state}, row, members) {
  const direction = from === to ? "local" : from < to ? "right" : "left";
  const isResponse = labels.some(([type]) => /^Msg(App|Heartbeat|Vote|PreVote)Resp$/.test(type));
  const element = h("li", {class: `message ${direction} ${state}${isResponse ? " response" : ""}`, "data-from": members[from].name, "data-to": members[to].name},
    h("span", {class: "spoken"}, from === to ? `${members[from].name}: ` : `${members[from].name} to ${members[to].name}: `),
    labels.map(([type, detail]) => [h("span", {class: "label"}, h("b", null, type), detail && ` ${detail}`), " "]),
    state === "dropped" && h("span", {class: "label problem"}, "disconnected"));
  element.style.gridRow = String(row + 1);
  element.style.gridColumn = from === to ? `${2 * from + 1} / span 2` : `${2 * Math.min(from, to) + 2} / ${2 * Math.max(from, to) + 2}`;
  return element;
}

/**
 * @param {{about: About}} context
 * @returns {View}
 */
export function overviewView({about}) {
  const messages = h("ol", {class: "messages", "aria-label": "Messages between the members"});
  const note = h("p", {class: "quiet alone"});
  const diagram = h("div", {class: "diagram"});
  let shown = "";
  const {heading, narration, cards, view} = scene(about, {
    title: "Overview",
    hint,
    draw(members, moment) {
      const arrows = moment ? tracedMessages(members, moment) : liveMessages(members);
      const content = JSON.stringify([arrows, members.map(one => one.name)]);
      diagram.style.setProperty("--members", String(members.length));
      messages.hidden = members.length === 1 && !moment;
      say(note, messages.hidden ? "A single-member cluster sends no Raft messages." : "");
      if (content !== shown) { // Redrawing would restart the animation of the current message.
        shown = content;
        fill(messages, arrows.map((arrow, row) => drawn(arrow, row, members)));
      }
    },
  });
  fill(diagram, cards, messages, note);
  return {...view, element: h("div", {class: "scene overview"}, heading, narration,
    h("div", {class: "scroll", tabindex: "0", role: "region", "aria-label": "Cluster diagram"}, diagram))};
}
