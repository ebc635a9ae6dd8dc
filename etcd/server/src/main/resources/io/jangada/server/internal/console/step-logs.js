// How far each member has come with the followed entry, or with the election, at one step.
import {h} from "./dom.js";
import {kindOf} from "./replay.js";
import {entryName} from "./step-figures.js";

/** @import {State} from "./replay.js" */
/** @import {Story} from "./story.js" */

/** The label of each stage, and the steps that reach it. */
const stages = {
  write: [["appended", "appended"], ["written", "written"], ["fsync", "forced"], ["committed", "committed"], ["applied", "applied"]],
  election: [["pre-vote", "pre candidate", "pre vote granted"], ["vote", "candidate", "vote granted"], ["leader known", "leader", "follows"]],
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
 * @param {State} state
 */
export function stepLog(story, state) {
  const kind = kindOf(story);
  if (kind === "read") {
    return h("div", {class: "quiet"}, "This request adds no log entry.");
  }
  return [cells(story, state), h("ol", {class: "stages"}, stages[kind].map(([label, ...names]) =>
    h("li", {class: names.some(name => state.done.has(name)) && "reached"}, label))),
  !state.isRecorded && h("div", {class: "quiet"}, "no recorded steps")];
}
