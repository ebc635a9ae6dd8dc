// The last answers of each member. A member that stops answering keeps its figures, and they grow old.
import {between, leading, quantile, total} from "./figures.js";

/** @import {Cluster, Figures} from "./types.js" */

/** Times are those of the last answers together, so that a rare or slow event stays in sight for some seconds. */
const answersKept = 6;

/**
 * @typedef {object} Seen
 * @property {string} id
 * @property {string} name
 * @property {boolean} self whether the page asks this member
 * @property {boolean} answers whether it has answered the last question
 * @property {Figures[]} history newest first
 * @property {number} at when the newest figures arrived
 */

/**
 * The members of `cluster`, by name, with the figures that they have in it and in `before`.
 * @param {Seen[]} before
 * @param {Cluster} cluster
 * @returns {Seen[]}
 */
export function seen(before, cluster) {
  return cluster.members.map(({id, name, self, figures}) => {
    const {history, at} = before.find(one => one.id === id) ?? {history: [], at: 0};
    const isNew = figures && figures.millis !== history[0]?.millis;
    return {
      id, name: name || id, self, answers: figures !== null,
      history: isNew ? [figures, ...history.filter(old => old.millis < figures.millis)].slice(0, answersKept) : history,
      at: isNew ? Date.now() : at,
    };
  }).sort((one, other) => one.name.localeCompare(other.name, "en", {numeric: true}));
}

/**
 * The member that answers and leads the highest term.
 * @param {Seen[]} members
 * @returns {Seen | undefined}
 */
export function leaderOf(members) {
  const leader = leading(members.filter(one => one.answers).map(one => one.history[0]));
  return members.find(one => one.id === leader?.id);
}

/**
 * The median of the recent times that `find` gives, in seconds; null if nothing has happened.
 * @param {Seen} member
 * @param {(figures: Figures) => import("./types.js").Times | undefined} find
 */
export function median(member, find) {
  const [now, ...earlier] = member.history;
  return quantile(earlier.map(before => between(before, now, find)).find(times => total(times) > 0), 0.5);
}
