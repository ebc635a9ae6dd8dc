// The flow view: one member's parts with their figures, the logs of all members, and single requests step by step.
import {demoControls} from "./demo.js";
import {fill, h, say} from "./dom.js";
import {age} from "./figures.js";
import {logs} from "./logs.js";
import {leaderOf, seen} from "./members.js";
import {partFigures} from "./part-figures.js";
import {flows, parts} from "./parts.js";
import {picture} from "./picture.js";
import {requests} from "./requests.js";
import {stepFigures} from "./step-figures.js";
import {stepLogs} from "./step-logs.js";
import {stepper} from "./story.js";

/** @import {Seen} from "./members.js" */
/** @import {Told} from "./steps.js" */
/** @import {Story} from "./story.js" */
/** @import {About, View} from "./types.js" */

/** @typedef {{story: Story, at: number, told: Told}} Moment */

const hint = "Each part shows etcd's name and Jangada's class. Choose a name to read what the part does.";

/** @param {Seen[]} members */
function standing(members) {
  const leader = leaderOf(members);
  const silent = members.filter(one => !one.answers).map(one => one.name);
  return `${leader ? `${leader.name} leads in term ${leader.history[0].term}.` : "No member that answers leads."}${
    silent.length > 0 ? ` No answer from ${silent.join(", ")}.` : ""}`;
}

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
  /** @type {Seen[]} */
  let members = [];
  /** The member in the picture; at first the one that the page asks. */
  let chosen = "";
  /** The step that the picture and the logs show in place of live figures. @type {Moment | null} */
  let moment = null;
  const sentence = h("p", {class: "lead"});
  const caption = h("p", {class: "caption", role: "status"});
  const whose = h("p", {class: "pictured"});
  const drawing = picture(part => explain(`${parts[part].name} ${parts[part].about}`, part));
  const memberTabs = tabs("Member", choose);
  const flowTabs = tabs("Flow", light);
  const flowChoices = [["", "All"], ...Object.entries(flows).map(([id, flow]) => [id, flow.name])];
  const steps = stepper((story, at, told) => {
    moment = {story, at, told};
    caption.hidden = true;
    flowTabs.show(flowChoices, told.flow);
    choose(members.find(one => one.name === story.steps[at].member)?.id ?? chosen);
  }, () => light(""));
  const traced = requests(about, steps.open, explain);
  const demo = about.demo ? demoControls({sendPut: traced.sendPut}) : null;
  const liveLogs = logs();
  const logsAtStep = stepLogs();

  /**
   * @param {string} text
   * @param {string} [way]
   * @param {string} [flow]
   */
  function explain(text, way = "", flow = "") {
    steps.close();
    moment = null;
    caption.hidden = false;
    say(caption, text);
    flowTabs.show(flowChoices, flow);
    drawing.light(way, flow);
    choose(chosen);
  }

  /** @param {string} flow */
  function light(flow) {
    explain(flows[flow]?.about ?? hint, flows[flow]?.way, flow);
  }

  /** @param {string} id */
  function choose(id) {
    chosen = id;
    const member = members.find(one => one.id === chosen) ?? members.find(one => one.self);
    memberTabs.show(members.map(one => [one.id, one.name]), member?.id);
    liveLogs.element.hidden = moment !== null;
    logsAtStep.element.hidden = moment === null;
    if (!member) {
      return;
    }
    drawing.element.dataset.member = member.name;
    drawing.element.classList.toggle("old", !moment && !member.answers);
    say(sentence, `${moment ? "Live: " : ""}${standing(members)}`);
    if (moment) {
      showStep(member, moment);
    } else {
      showLive(member);
    }
  }

  /**
   * @param {Seen} member
   * @param {Moment} shown
   */
  function showStep(member, {story, at, told}) {
    drawing.light(member.name === story.steps[at].member ? told.way : "", told.flow);
    drawing.show(stepFigures(story, at, member.name), "");
    fill(whose, "Inside ", h("strong", null, member.name), ` at step ${at + 1}`);
    logsAtStep.show(story, at, members.map(one => one.name));
  }

  /** @param {Seen} member */
  function showLive(member) {
    const {figures, busy} = partFigures(member, peer => members.find(one => one.id === peer)?.name ?? peer);
    drawing.show(figures, busy);
    const now = member.history.at(0);
    fill(whose, "Inside ", h("strong", null, member.name), !member.answers
      ? h("span", {class: "problem"}, ` – no answer${now ? `; ${age(Date.now() - member.at)} old` : ""}`)
      : !now?.inside && " – an earlier release, which tells less");
    liveLogs.update(members);
  }

  light("");
  return {
    element: h("div", {class: "flow"}, h("div", {class: "heading"}, h("h1", null, "Flow"), sentence), demo?.element,
      h("div", {class: "tools"}, memberTabs.element, flowTabs.element, traced.buttons),
      h("div", {class: "stage"}, caption, steps.element, h("div", {class: "frame"}, whose, drawing.element)),
      liveLogs.element, logsAtStep.element, traced.element),
    needs: ["cluster"],
    tick: demo?.update,
    stop() {
      drawing.stop();
      demo?.stop();
    },
    update({cluster}) {
      if (cluster) {
        members = seen(members, cluster);
        choose(chosen);
        traced.update();
      }
    },
  };
}
