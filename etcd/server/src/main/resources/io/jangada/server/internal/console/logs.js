// The newest entries of a member's log. All members share one scale, so that equal indexes line up.
import {h} from "./dom.js";
import {number, quantile, time} from "./figures.js";
import {healthOf} from "./health.js";
import {median} from "./members.js";

/** @import {Seen} from "./members.js" */
/** @import {Log, Progress} from "./types.js" */

/**
 * Cell 0 begins after the index `before`, and each cell has `entries` entries.
 * @typedef {{before: number, entries: number}} Scale
 */

const cells = 8;
/** Successive terms differ in colour. Red and yellow are reserved for failures and the traced entry. */
const hues = [140, 295, 185, 250];

/**
 * The smallest scale that has each member's applied and last index.
 * @param {Seen[]} members
 * @returns {Scale}
 */
export function scaleOf(members) {
  const logs = members.flatMap(member => member.history.at(0)?.inside.log ?? []);
  const last = Math.max(0, ...logs.map(log => log.last));
  const entries = Math.ceil((last - Math.min(last, ...logs.map(log => log.applied)) + 1) / (cells - 1));
  return {before: Math.max(0, Math.ceil(last / entries) - cells) * entries, entries};
}

/**
 * @param {Log} log
 * @param {Scale} scale
 * @param {number} at
 */
function cell(log, scale, at) {
  const first = scale.before + at * scale.entries + 1;
  const last = Math.min(first + scale.entries - 1, log.last);
  if (first > last) {
    return h("span", {class: "entry none"});
  }
  const term = log.terms.findLast(start => start.index <= last)?.term;
  const state = last < log.first ? "compacted" : last > log.stable ? "unstable" : last > log.committed ? "uncommitted" : "committed";
  const indexes = first === last ? number(last) : `${number(first)}–${number(last)}`;
  const word = state === "uncommitted" ? "stable" : state === "committed" && last <= log.applied ? "applied" : state;
  const element = h("span", {class: `entry ${state}`, "data-term": term, title: `index ${indexes}${term ? `, term ${term}` : ""}, ${word}`},
    h("span", {class: "index"}, indexes), term ? h("span", null, h("span", {class: "unit"}, "term "), term < 1000 ? term : `…${String(term).slice(-3)}`) : null,
    h("span", {class: "state"}, word));
  element.style.setProperty("--hue", String(hues[(term ?? 0) % hues.length]));
  return element;
}

/** @param {Progress} progress */
function replication({state, match, next, inflight, paused}) {
  return h("div", {class: "progress", title: "How far the leader has replicated its log to this member"},
    `${state.toLowerCase()}: match ${number(match)}, next ${number(next)}, ${number(inflight)} in flight${paused ? ", paused" : ""}`);
}

/**
 * @param {Seen} member
 * @param {Seen | undefined} leader
 * @param {Scale} scale
 */
export function liveLog(member, leader, scale) {
  const now = member.history.at(0), log = now?.inside.log;
  const progress = leader === member ? undefined : leader?.history[0].progress?.[member.id];
  const marks = {last: log?.last ?? now?.last, committed: log?.committed ?? now?.commit, applied: log?.applied ?? now?.applied};
  return [
    h("div", {class: "entries"}, Array.from({length: cells}, (ignored, at) => log ? cell(log, scale, at) : h("span", {class: "entry none"}))),
    h("div", {class: "marks"}, Object.entries(marks).map(([name, index]) => h("span", null, `${name} `, h("b", null, number(index))))),
    now && member.answers && h("div", {class: "quiet"}, "fsync ", time(median(member, one => one.times.wal) ?? quantile(now.times.wal, 0.5)),
      now.health?.length ? [" · ", h("a", {href: "#cluster"}, healthOf(now))] : null),
    progress && replication(progress),
  ];
}
