// The logs of all members, side by side on one scale.
import {fill, h} from "./dom.js";
import {age, number, role, time} from "./figures.js";
import {healthOf} from "./health.js";
import {leaderOf, median} from "./members.js";

/** @import {Seen} from "./members.js" */
/** @import {Log, Progress} from "./types.js" */

/**
 * Cell 0 begins after the index `before`, and each cell has `entries` entries.
 * @typedef {{before: number, entries: number, cells: number}} Scale
 */

const marks = /** @type {const} */ (["snapshot", "applied", "committed", "stable", "last"]);

/**
 * The smallest scale that has each member's applied and last index.
 * @param {Log[]} logs
 * @param {number} cells
 * @returns {Scale}
 */
function scaleOf(logs, cells) {
  const last = Math.max(...logs.map(log => log.last));
  const entries = Math.ceil((last - Math.min(...logs.map(log => log.applied)) + 1) / (cells - 1));
  return {before: Math.max(0, Math.ceil(last / entries) - cells) * entries, entries, cells};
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
  const element = h("span", {class: `entry ${state}`, "data-term": term,
    title: `${first === last ? "entry" : "up to entry"} ${number(last)}${term ? `, term ${term}` : ""}, ${state}`}, term ? term % 1000 : "");
  element.style.setProperty("--hue", String((term ?? 0) * 67 + 60));
  return element;
}

/**
 * A flag for each index that has marks. One before the scale stands at its left end.
 * @param {Log} log
 * @param {Scale} scale
 */
function flags(log, scale) {
  return [...new Set(marks.map(mark => log[mark]))].sort((one, other) => one - other).map(index => {
    const share = Math.ceil((index - scale.before) / scale.entries) / scale.cells;
    const flag = h("div", {class: share > 0.6 ? "flag ends" : share > 0 ? "flag begins" : "flag"},
      share > 0 ? "" : "← ", marks.filter(mark => log[mark] === index).join(", "), " ", h("b", null, number(index)));
    flag.style.setProperty(share > 0.6 ? "margin-right" : "margin-left", `${100 * (share > 0.6 ? 1 - share : Math.max(0, share))}%`);
    return flag;
  });
}

/** @param {Progress} progress */
function leadersView(progress) {
  return [h("div", null, "match ", h("b", null, number(progress.match)), ", next ", h("b", null, number(progress.next))),
    h("div", null, `${progress.state.toLowerCase()}, ${number(progress.inflight)} in flight${progress.paused ? ", paused" : ""}`)];
}

/**
 * @param {Seen} member
 * @param {Seen | undefined} leader
 * @param {Scale} scale
 */
function row(member, leader, scale) {
  const now = member.history.at(0);
  const log = now?.inside?.log;
  const progress = leader === member ? undefined : leader?.history[0].progress?.[member.id];
  return h("div", {class: member.answers ? "log" : "log old", "data-member": member.name, "data-last": log?.last, "data-applied": log?.applied},
    h("div", {class: "whose"}, h("strong", null, member.name), " ",
      member.answers && now
        ? [h("span", {class: leader === member ? "chip main" : "chip"}, role(now)),
          h("div", {class: "quiet"}, "fsync ", h("span", {class: "force"}, time(median(member, one => one.times.wal)))),
          now.health?.length ? h("a", {href: "#cluster"}, healthOf(now)) : null]
        : h("div", {class: "problem"}, now ? `no answer; ${age(Date.now() - member.at)} old` : "no answer")),
    h("div", {class: "bar"}, log
      ? [h("div", {class: "entries"}, Array.from({length: scale.cells}, (ignored, at) => cell(log, scale, at))), flags(log, scale)]
      : now && `An earlier release: applied ${number(now.applied)}, committed ${number(now.commit)}, last ${number(now.last)}`),
    h("div", {class: "progress"}, progress && [h("div", {class: "quiet"}, `as ${leader?.name} sees it`), leadersView(progress)]));
}

export function logs() {
  const rows = h("div");
  const legend = h("p", {class: "quiet"});
  return {
    element: h("section", {class: "panel logs"}, h("h2", null, "The logs"), rows, legend),
    /** @param {Seen[]} members */
    update(members) {
      const known = members.flatMap(member => member.history.at(0)?.inside?.log ?? []);
      if (known.length === 0) {
        return;
      }
      const scale = scaleOf(known, rows.clientWidth < 700 ? 12 : 24);
      const leader = leaderOf(members);
      fill(rows, members.map(member => row(member, leader, scale)));
      fill(legend, scale.entries === 1 ? "A cell is one entry, and shows its term. " : `A cell is ${number(scale.entries)} entries, and shows the last one's term. `,
        "It is hollow until it is committed, dashed until it is stable, and grey once only the snapshot has it. ",
        "Stripes mark the last known log of a member that does not answer.");
    },
  };
}
