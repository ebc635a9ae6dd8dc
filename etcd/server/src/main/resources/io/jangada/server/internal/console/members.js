// The last answers of each member. A member that stops answering keeps its figures, and they grow old.
import {between, isSample, leading, quantile, role, timeOfDay, total} from "./figures.js";

/** @import {Cluster, Figures, Outage} from "./types.js" */

/** Times are those of the last answers together, so that a rare or slow event stays in sight for some seconds. */
const answersKept = 6;

/**
 * @typedef {object} Seen
 * @property {string} id
 * @property {string} name
 * @property {boolean} self whether the page asks this member
 * @property {boolean} answers whether it has answered the last question
 * @property {Figures[]} history newest first; each answer and the next make a sample
 * @property {boolean} learner
 * @property {string} release the last known one; empty if it is unknown
 * @property {Outage} [down] since when the console's member has had no connection to this member
 */

/**
 * The members of `cluster`, by name, with the figures that they have in it and in `before`.
 * @param {Seen[]} before
 * @param {Cluster} cluster
 * @returns {Seen[]}
 */
export function seen(before, cluster) {
  return cluster.members.map(({id, name, self, learner, down, figures}) => {
    const known = before.find(one => one.id === id), history = known?.history ?? [];
    const isNew = figures && figures.millis !== history[0]?.millis;
    return {
      id, name: name || id, self, learner, down, answers: figures !== null, release: figures?.release || known?.release || "",
      history: !isNew ? history : history[0] && isSample(history[0], figures) ? [figures, ...history].slice(0, answersKept) : [figures],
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

/** @param {Seen} member */
export function roleOf({answers, down, learner, history}) {
  return !answers ? (down ? "unreachable" : "no response") : learner ? "learner" : role(history[0]);
}

/** @param {Seen} member */
export function releaseOf({release}) {
  return release ? `Jangada ${release}` : "release unknown";
}

/**
 * Describes a member that does not respond. While its connection is open, it may only be slow. Without one, it is down or partitioned.
 * @param {Seen} member
 */
export function absence({down}) {
  return down ? `unreachable since ${timeOfDay(down.since)}${down.orEarlier ? " or earlier" : ""}` : "not responding";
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
