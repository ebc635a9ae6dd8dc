// Rates and quantiles: the member tells counts since its start, and the page takes the difference of two answers.

/** @import {Figures, Times} from "./types.js" */

/** Two answers that are further apart tell nothing about any one moment between them. */
export const sampleMillisMax = 5000;

/**
 * Whether the difference of two answers of a member is a sample. After a restart it is none, because the counts begin again.
 * @param {Figures} before
 * @param {Figures} now
 */
export function isSample(before, now) {
  const millis = now.millis - before.millis;
  return millis > 0 && millis <= sampleMillisMax && now.inside.channels.readyc.count >= before.inside.channels.readyc.count
    && Object.entries(before.times).every(([name, times]) => total(now.times[name]) >= total(times));
}

/**
 * How often a second something happened between two answers; null if there is only one.
 * @param {Figures | undefined} before
 * @param {Figures} now
 * @param {(figures: Figures) => number} count finds the count in an answer
 */
export function rate(before, now, count) {
  return before ? Math.max(0, count(now) - count(before)) * 1000 / (now.millis - before.millis) : null;
}

/** @type {Times} */
const none = {least: 0, counts: []};

/**
 * The times that `find` gives, between two answers.
 * @template T
 * @param {T | null | undefined} before
 * @param {T} now
 * @param {(answer: T) => Times | undefined} find
 * @returns {Times}
 */
export function between(before, now, find) {
  const last = find(now) ?? none;
  const first = (before && find(before)) || none;
  const counts = last.counts.map((count, at) => Math.max(0, count - (first.counts[at] ?? 0)));
  return {least: last.least, counts};
}

/** @param {Times | undefined} times */
export function total(times) {
  return times ? times.counts.reduce((sum, count) => sum + count, 0) : 0;
}

/**
 * The time in seconds within which the part `q` was done, by a straight line through its bucket; null if nothing happened.
 * @param {Times | undefined} times
 * @param {number} q
 */
export function quantile(times, q) {
  const wanted = total(times) * q;
  if (!times || wanted === 0) {
    return null;
  }
  let seen = 0;
  for (let at = 0; at < times.counts.length; at++) {
    const here = times.counts[at];
    if (here > 0 && seen + here >= wanted) {
      const upper = times.least * 2 ** at;
      const lower = at === 0 ? 0 : upper / 2;
      return lower + (upper - lower) * (wanted - seen) / here;
    }
    seen += here;
  }
  return times.least * 2 ** times.counts.length;
}

/**
 * Several times as one; their first bounds are the same.
 * @param {Times[]} all
 * @returns {Times}
 */
export function joined(all) {
  const known = all.filter(times => times && times.counts.length > 0);
  return known.length === 0 ? none : {
    least: known[0].least,
    counts: known[0].counts.map((ignored, at) => known.reduce((sum, one) => sum + (one.counts[at] ?? 0), 0)),
  };
}

const plain = new Intl.NumberFormat("en", {maximumFractionDigits: 0});
const short = new Intl.NumberFormat("en", {notation: "compact", maximumSignificantDigits: 3});

/** @param {number | null | undefined} value */
export function number(value) {
  return value === undefined || value === null ? "–" : plain.format(value);
}

/** @param {number | null} value */
export function perSecond(value) {
  return value === null ? "–" : value === 0 ? "0/s" : value < 1 ? "< 1/s" : `${short.format(value)}/s`;
}

/** @param {number | null | undefined} seconds */
export function time(seconds) {
  if (seconds === null || seconds === undefined) {
    return "–";
  }
  if (seconds >= 1) {
    return `${seconds.toPrecision(2)} s`;
  }
  const millis = seconds * 1000;
  return millis >= 10 ? `${Math.round(millis)} ms` : `${Math.max(0.01, millis).toFixed(millis >= 1 ? 1 : 2)} ms`;
}

/**
 * A time that has passed, roughly.
 * @param {number} millis
 */
export function age(millis) {
  const seconds = Math.round(millis / 1000);
  return seconds < 120 ? `${seconds} s` : seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

/**
 * A time in the browser's time zone, with its date unless that is today.
 * @param {number} epochMillis
 */
export function timeOfDay(epochMillis) {
  const date = new Date(epochMillis), isToday = date.toDateString() === new Date().toDateString();
  return date.toLocaleString("en", {dateStyle: isToday ? undefined : "medium", timeStyle: "medium", hourCycle: "h23"});
}

/**
 * The role of a member, in words.
 * @param {{role: string}} figures
 */
export function role(figures) {
  return figures.role.startsWith("FOLLOWER") ? "follower" : figures.role.toLowerCase().replaceAll("_", "-");
}

/**
 * The figures of the leader of the highest term in `all`. A deposed leader may not know of its successor yet.
 * @param {Figures[]} all those of the members that answer
 */
export function leading(all) {
  const term = Math.max(...all.map(one => one.term));
  return all.find(one => one.role === "LEADER" && one.term === term);
}

/** @param {number | null | undefined} bytes */
export function size(bytes) {
  if (bytes === undefined || bytes === null) {
    return "–";
  }
  const step = bytes < 1024 ? 0 : Math.min(4, Math.floor(Math.log2(bytes) / 10));
  const value = bytes / 1024 ** step;
  return `${value >= 100 || step === 0 ? Math.round(value) : value.toFixed(1)} ${["B", "KiB", "MiB", "GiB", "TiB"][step]}`;
}

/** The requests that go through the log. */
export const writes = ["Put", "DeleteRange", "Txn", "LeaseGrant", "LeaseRevoke", "Compaction"];

/**
 * What the page shows of a member, from two of its answers.
 * @param {Figures | undefined} before
 * @param {Figures} now
 */
export function flows(before, now) {
  const times = (/** @type {string} */ name) => between(before, now, one => one.times[name]);
  const per = (/** @type {string[]} */ ...names) => rate(before, now, one => names.reduce((sum, name) => sum + total(one.times[name]), 0));
  return {
    now,
    written: joined(writes.map(times)),
    writeRate: per(...writes),
    readRate: per("Range"),
    forces: times("wal"),
    forceRate: per("wal"),
    applyRate: rate(before, now, one => one.applied),
    sentRate: rate(before, now, one => one.peers.reduce((all, peer) => all + peer.sent.messages, 0)),
  };
}
