// The state of each member at one step of a request or an election. It follows from the recorded steps alone, never from live figures.

/** @import {Story} from "./story.js" */
/** @import {Step} from "./types.js" */

/**
 * @typedef {object} State
 * @property {Set<string>} done the names of the steps that the member has taken so far, and of those that they imply
 * @property {boolean} isRecorded whether the story has any step of this member
 * @property {string} role empty if the steps do not tell
 * @property {string} vote the member for which it has voted in the election's term
 * @property {string[]} heard the members whose vote, or whose confirmation of a read, it has counted
 * @property {string[]} acknowledged the members that have told it that they have stored the entry
 */

/** The steps that each step implies. An election does not record them all, and a busy member forgets the oldest. @type {Record<string, string[]>} */
const implied = {
  "sent": ["appended"], "written": ["appended"], "forced": ["appended", "written"], "committed": ["appended"],
  "applying": ["appended", "committed"], "applied": ["appended", "committed", "applying"],
  "leader": ["appended"], "first commit": ["committed"],
};

/** @type {Record<string, string>} */
const roles = {
  "leader gone": "follower", "timeout now": "follower", "pre candidate": "pre-candidate", "candidate": "candidate", "leader": "leader",
  "vote granted": "follower", "follows": "follower",
};

/** @param {Story} story */
export function kindOf({steps, term}) {
  return term !== undefined ? "election" : steps.some(step => step.name === "proposed") ? "write" : "read";
}

/**
 * The member that led during a write.
 * @param {Step[]} steps
 */
export function leaderIn(steps) {
  const first = (/** @type {string} */ name) => steps.find(step => step.name === name);
  return first("sent")?.member ?? first("forwarded")?.peer ?? first("appended")?.member;
}

/**
 * @param {State} state
 * @param {Step} step
 */
function take(state, {name, member, peer}) {
  state.done.add(name);
  state.role = roles[name] ?? state.role;
  if (name === "pre candidate" || name === "candidate") {
    state.heard = [member];
  } else if (["pre vote received", "vote received", "confirmed"].includes(name)) {
    state.heard.push(peer);
  } else if (name === "acknowledged") {
    state.acknowledged.push(peer);
  }
  if (name === "candidate" || name === "vote granted") {
    state.vote = peer || member;
  }
}

/**
 * The state of `member` after the step `at`.
 * @param {Story} story
 * @param {number} at
 * @param {string} member
 */
export function stateAt(story, at, member) {
  const past = story.steps.slice(0, at + 1);
  /** @type {State} */
  const state = {done: new Set(), isRecorded: story.steps.some(step => step.member === member), role: "", vote: "", heard: [], acknowledged: []};
  past.filter(step => step.member === member).forEach(step => take(state, step));
  const isNamedBy = (/** @type {string} */ name) => past.some(step => step.name === name && step.peer === member);
  if (isNamedBy("leader gone") && state.done.size === 0) {
    state.role = "down";
  }
  if (isNamedBy("acknowledged")) {
    state.done.add("forced");
  }
  if (kindOf(story) !== "read") {
    [...state.done].flatMap(name => implied[name] ?? []).forEach(name => state.done.add(name));
  }
  if (kindOf(story) === "write") {
    const leader = leaderIn(story.steps);
    state.role = member === leader ? "leader" : leader && state.isRecorded ? "follower" : "";
  }
  return state;
}
