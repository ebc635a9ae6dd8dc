// How far each member has come with the followed entry, or with the election, at one step.
import {fill, h, say} from "./dom.js";
import {kindOf, stateAt} from "./replay.js";
import {entryName} from "./step-figures.js";

/** @import {State} from "./replay.js" */
/** @import {Story} from "./story.js" */

/** The label of each stage, and the steps that reach it. */
const stages = {
  write: [["appended", "appended"], ["written", "written"], ["fsync", "forced"], ["committed", "committed"], ["applied", "applied"]],
  election: [["pre-vote", "pre candidate", "pre vote granted"], ["vote", "candidate", "vote granted"], ["knows the leader", "leader", "follows"]],
};

const legends = {
  write: "The entry is dashed until it is stable, and hollow until it is committed. ",
  election: "A follower shows the empty entry once the leader has its acknowledgement. ",
  read: "This request adds nothing to the logs. ",
};

/**
 * The place of the followed entry, after the earlier ones.
 * @param {Story} story
 * @param {State} state
 */
function cells(story, {done}) {
  const state = `${done.has("forced") ? "stable" : "unstable"} ${done.has("committed") ? "committed" : "uncommitted"}`;
  return h("div", {class: "entries"}, h("span", {class: "entry earlier"}, "earlier entries"),
    done.has("appended") ? h("span", {class: `entry ${state}`}, entryName(story)) : h("span", {class: "entry none"}));
}

/**
 * @param {Story} story
 * @param {number} at
 * @param {string} member
 * @param {string[][]} all the stages
 */
function row(story, at, member, all) {
  const state = stateAt(story, at, member);
  const isReached = (/** @type {string[]} */ names) => names.some(name => state.done.has(name));
  return h("div", {class: "step-log", "data-member": member},
    h("div", {class: "whose"}, h("strong", null, member), " ", state.role && h("span", {class: state.role === "leader" ? "chip main" : "chip"}, state.role),
      !state.isRecorded && h("div", {class: "quiet"}, "no recorded steps")),
    cells(story, state),
    h("ol", {class: "stages"}, all.map(([label, ...names]) => h("li", {class: isReached(names) && "reached"}, label))));
}

export function stepLogs() {
  const title = h("h2");
  const rows = h("div");
  const legend = h("p", {class: "quiet"});
  return {
    element: h("section", {class: "panel logs"}, title, rows, legend),
    /**
     * @param {Story} story
     * @param {number} at
     * @param {string[]} members their names
     */
    show(story, at, members) {
      const kind = kindOf(story);
      say(title, `The logs at step ${at + 1}`);
      fill(rows, kind !== "read" && members.map(member => row(story, at, member, stages[kind])));
      say(legend, `${legends[kind]}Close the steps to see the live figures.`);
    },
  };
}
