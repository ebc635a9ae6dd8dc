// The flow view: one member's parts with their figures, the logs of all members, and single requests step by step.
import {fill, h} from "./dom.js";
import {roleOf} from "./members.js";
import {partFigures} from "./part-figures.js";
import {flows, parts} from "./parts.js";
import {picture} from "./picture.js";
import {scene} from "./scene.js";
import {stepFigures} from "./step-figures.js";

/** @import {Seen} from "./members.js" */
/** @import {Moment} from "./story.js" */
/** @import {About, View} from "./types.js" */

const hint = "The components have their names from etcd. Select a name to see what the component does, and its class in Jangada.";

/**
 * Buttons of which one is pressed.
 * @param {string} label
 * @param {(id: string) => void} choose
 */
function tabs(label, choose) {
  const element = h("div", {class: "tabs", role: "group", "aria-label": label});
  let shown = "";
  return {
    element,
    /**
     * @param {string[][]} choices the ID and the name of each
     * @param {string | undefined} pressed
     */
    show(choices, pressed) {
      if (shown !== JSON.stringify(choices)) {
        shown = JSON.stringify(choices);
        fill(element, h("span", null, label), choices.map(([id, name]) => h("button", {type: "button", "data-id": id, onclick: () => choose(id)}, name)));
      }
      element.querySelectorAll("button").forEach(one => one.setAttribute("aria-pressed", String(one.dataset.id === pressed)));
    },
  };
}

/**
 * @param {{about: About}} context
 * @returns {View}
 */
export function flowView({about}) {
  /** The ID of the member that the user has selected, and the name of the member that took the last step shown. */
  let chosen = "", acting = "";
  const whose = h("p", {class: "pictured"});
  const drawing = picture(part => highlight(`${parts[part].name} (${parts[part].type}) ${parts[part].about}`, part, ""));
  const memberTabs = tabs("Member", id => {
    chosen = id;
    redraw();
  });
  const flowTabs = tabs("Path", flow => highlight(flows[flow]?.about ?? hint, flows[flow]?.way ?? "", flow));
  const flowChoices = [["", "All"], ...Object.entries(flows).map(([id, flow]) => [id, flow.name])];
  const {heading, narration, cards, explain, redraw, view} = scene(about, {title: "Flow", hint, draw, moved});

  /**
   * @param {string} text
   * @param {string} way
   * @param {string} flow
   */
  function highlight(text, way, flow) {
    explain(text);
    flowTabs.show(flowChoices, flow);
    drawing.light(way, flow);
  }

  /** @param {Moment | null} moment */
  function moved(moment) {
    flowTabs.show(flowChoices, moment?.told.flow ?? "");
    if (moment) {
      chosen = "";
      acting = moment.story.steps[moment.at].member;
    } else {
      drawing.light("", "");
    }
  }

  /**
   * @param {Seen[]} members
   * @param {Moment | null} moment
   */
  function draw(members, moment) {
    const member = members.find(one => chosen ? one.id === chosen : one.name === acting) ?? members.find(one => one.self) ?? members[0];
    memberTabs.show(members.map(one => [one.id, one.name]), member.id);
    drawing.element.dataset.member = member.name;
    drawing.element.classList.toggle("old", !moment && !member.answers);
    if (moment) {
      showStep(member, moment);
    } else {
      showLive(member, members);
    }
  }

  /**
   * @param {Seen} member
   * @param {Moment} moment
   */
  function showStep(member, {story, at, told}) {
    drawing.light(member.name === acting ? told.way : "", told.flow);
    drawing.show(stepFigures(story, at, member.name), "");
    fill(whose, "Inside ", h("strong", null, member.name), ` at step ${at + 1}`);
  }

  /**
   * @param {Seen} member
   * @param {Seen[]} members
   */
  function showLive(member, members) {
    const {figures, busy} = partFigures(member, peer => members.find(one => one.id === peer)?.name ?? peer);
    drawing.show(figures, busy);
    fill(whose, "Inside ", h("strong", null, member.name),
      !member.answers && h("span", {class: "problem"}, ` – ${roleOf(member)}`));
  }

  moved(null);
  return {
    ...view,
    element: h("div", {class: "scene flow"}, heading, h("div", {class: "tools"}, memberTabs.element, flowTabs.element), narration,
      h("div", {class: "stage"}, h("div", {class: "frame"}, whose, drawing.element), cards)),
    stop() {
      drawing.stop();
      view.stop();
    },
  };
}
