// Shows the members' judgement of themselves. The page judges nothing: it only adds who answers, and who leads.
import {fill, h} from "./dom.js";
import {leading, size} from "./figures.js";

/** @import {Cluster, Figures, Member} from "./types.js" */
/** @typedef {{check: string, level: string, text: string, advice: string}} Finding */
/** @typedef {{side: string, authority: boolean, subject: string, notAfter: string}} Certificate */

const dayMillis = 86_400_000;

/**
 * @param {number} count
 * @param {string} thing
 */
function counted(count, thing) {
  return `${count} ${thing}${count === 1 ? "" : "s"}`;
}

/**
 * Such as "1 problem and 2 warnings"; empty without findings.
 * @param {Finding[]} findings
 */
function tally(findings) {
  return ["problem", "warning"].flatMap(level => {
    const count = findings.filter(one => one.level === level).length;
    return count === 0 ? [] : [counted(count, level)];
  }).join(" and ");
}

/**
 * The findings of all members, problems first. Several members report an alarm with the same words, which count once.
 * @param {Cluster} cluster
 */
export function allFindings(cluster) {
  const found = cluster.members.flatMap(member => member.figures?.health ?? []);
  return [...new Map(found.map(one => [one.text, one])).values()]
    .sort((one, other) => Number(other.level === "problem") - Number(one.level === "problem"));
}

/**
 * The leader of the highest term among the members that answer.
 * @param {Cluster} cluster
 */
export function leaderOf(cluster) {
  const leader = leading(cluster.members.flatMap(one => one.figures ?? []));
  return cluster.members.find(one => one.figures === leader);
}

/**
 * Who answers, who leads, and what the members have found.
 * @param {Cluster} cluster
 */
export function sentenceOf(cluster) {
  const answering = cluster.members.filter(one => one.figures);
  const all = cluster.members.length;
  const who = answering.length < all ? `${answering.length} of ${all} members ${answering.length === 1 ? "is" : "are"} reachable`
    : all === 1 ? "The only member is reachable" : `All ${all} members are reachable`;
  const leader = leaderOf(cluster);
  const followed = cluster.members.find(one => one.id === answering.find(member => member.self)?.figures?.leader);
  const voters = (/** @type {Member[]} */ members) => members.filter(one => !one.learner).length;
  const leads = leader ? `${leader.name || leader.id} is the leader`
    : followed ? `the leader ${followed.name || followed.id} is not responding`
    : voters(answering) * 2 <= voters(cluster.members) ? "that is not a quorum, and no leader is known" : "no leader is known";
  const found = tally(allFindings(cluster));
  const verdict = found ? ` The members report ${found}.`
    : leader && cluster.members.every(one => one.figures?.health) ? " All checks pass." : "";
  return `${who}; ${leads}.${verdict}`;
}

/** A list of findings. It changes only with them, so that a command in the advice can be selected. */
export function findingList() {
  const element = h("ul", {class: "findings", "aria-label": "Findings"});
  let shown = "";
  return {
    element,
    /** @param {Finding[]} findings */
    update(findings) {
      const text = JSON.stringify(findings);
      if (text !== shown) {
        shown = text;
        fill(element, findings.map(one => h("li", {"data-level": one.level},
          h("p", null, h("strong", null, `${one.level}: ${one.check}`), " ", one.text),
          h("p", {class: "quiet"}, one.advice))));
      }
    },
  };
}

/**
 * The judgement of one member, in a few words.
 * @param {Figures} figures
 */
export function healthOf({health}) {
  if (!health) {
    return "not reported";
  }
  return health.length === 0 ? "all checks pass"
    : h("span", {"data-level": health.some(one => one.level === "problem") ? "problem" : "warning"},
      `${tally(health)}: ${[...new Set(health.map(one => one.check))].join(", ")}`);
}

/** @param {Figures} figures */
export function quotaOf({databaseBytes, quotaBytes}) {
  return quotaBytes <= 0 ? "none" : h("span", {class: "quota"},
    `${Math.floor(100 * databaseBytes / quotaBytes)} % of ${size(quotaBytes)}`,
    h("progress", {max: quotaBytes, value: databaseBytes, "aria-hidden": "true"}));
}

/**
 * The days that each certificate and authority of a member has left, by the browser's clock; null without TLS.
 * @param {Figures} figures
 */
export function certificatesOf({certificates = []}) {
  return certificates.length === 0 ? null : h("ul", {class: "certificates"}, certificates.map(one => {
    const days = Math.floor((Date.parse(one.notAfter) - Date.now()) / dayMillis);
    const left = days < 0 ? "expired" : days === 0 ? "less than a day left" : `${counted(days, "day")} left`;
    return h("li", {title: `${one.subject}, expires ${one.notAfter}`},
      `${one.authority ? "CA" : "certificate"} for ${one.side}: ${left}`);
  }));
}
