// One card for each member, with its role, release and log. The cards stay in the page, so that their buttons keep the focus.
import {fill, h} from "./dom.js";
import {liveLog, scaleOf} from "./logs.js";
import {absence, leaderOf, releaseOf, roleOf} from "./members.js";
import {stateAt} from "./replay.js";
import {stepLog} from "./step-logs.js";

/** @import {Seen} from "./members.js" */
/** @import {Moment} from "./story.js" */

/** @param {HTMLElement | undefined} controls */
function card(controls) {
  const head = h("div", {class: "whose"}), body = h("div", {class: "body"});
  const element = h("article", null, h("div", {class: "head"}, head, controls), body);

  /**
   * @param {Seen} member
   * @param {string} role
   * @param {boolean} isLeader
   */
  function name(member, role, isLeader) {
    element.dataset.member = member.name;
    element.classList.toggle("leads", isLeader);
    fill(head, h("h2", null, member.name), " ", role && h("span", {class: isLeader ? "chip main" : "chip"}, role),
      h("div", {class: "release"}, releaseOf(member)));
  }

  return {
    element,
    /**
     * @param {Seen} member
     * @param {Seen[]} members
     */
    showLive(member, members) {
      const leader = leaderOf(members), log = member.history.at(0)?.inside.log;
      element.className = member.answers ? "member log" : "member log old";
      element.dataset.last = String(log?.last ?? "");
      element.dataset.applied = String(log?.applied ?? "");
      name(member, roleOf(member), member === leader);
      fill(body, liveLog(member, leader, scaleOf(members)), !member.answers && h("div", {class: "absence problem"}, absence(member)));
    },
    /**
     * @param {Seen} member
     * @param {Moment} moment
     */
    showStep(member, {story, at}) {
      const state = stateAt(story, at, member.name);
      element.className = story.steps[at].member === member.name ? "member step-log acts" : "member step-log";
      name(member, member.learner ? "learner" : state.role, state.role === "leader");
      fill(body, stepLog(story, state));
    },
  };
}

/** @param {(name: string) => HTMLElement | undefined} controlsOf the demo's buttons for a member */
export function roster(controlsOf) {
  const element = h("div", {class: "roster"});
  /** @type {ReturnType<typeof card>[]} */
  let cards = [];
  let shown = "";
  return {
    element,
    /**
     * @param {Seen[]} members
     * @param {Moment | null} moment
     */
    show(members, moment) {
      const names = JSON.stringify(members.map(one => one.name));
      if (names !== shown) {
        shown = names;
        cards = members.map(one => card(controlsOf(one.name)));
        fill(element, cards.map(one => one.element));
      }
      members.forEach((member, at) => moment ? cards[at].showStep(member, moment) : cards[at].showLive(member, members));
    },
  };
}
