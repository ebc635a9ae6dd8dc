// The second view: what the members have found, the members side by side, what has happened, and charts.
import {facts, fill, h, say} from "./dom.js";
import {between, number, quantile, role, size, time, total} from "./figures.js";
import {chartGrid} from "./charts.js";
import {allFindings, certificatesOf, findingList, healthOf, leaderOf, quotaOf, sentenceOf} from "./health.js";

/** @import {Cluster, ClusterEvent, Figures, Member, View} from "./types.js" */

/** @type {Record<string, string>} */
const changes = {ADD_NODE: "became a voter", ADD_LEARNER_NODE: "became a learner", REMOVE_NODE: "was removed", UPDATE_NODE: "changed"};

/**
 * @param {ClusterEvent} event
 * @param {(id: string) => string} name
 */
function happened(event, name) {
  switch (event.kind) {
    case "leader": return `This member learned that ${name(event.leader ?? "")} leads in term ${event.term}.`;
    case "leader-lost": return `This member knew of no leader at this time, in term ${event.term}.`;
    case "members": return !event.changes?.length ? `The cluster has ${event.voters} voters and ${event.learners} learners.`
      : `${event.changes.map(one => `${name(one.member)} ${changes[one.type] ?? one.type}`).join(", ")}.`;
    case "restored": return "This member received its state from the leader.";
    case "disk-full": return "The disk of this member was full.";
    case "disk-has-room": return "The disk of this member has room again.";
    case "disk-slow": return `An fsync of this member's log took ${time((event.millis ?? 0) / 1000)}.`;
    default: return event.kind;
  }
}

/**
 * @param {Member} member
 * @param {Cluster} cluster
 * @param {Cluster | undefined} before
 * @param {Figures} own the figures of the page's member
 */
function card(member, cluster, before, own) {
  const now = member.figures;
  const head = h("h2", null, member.name || member.id, " ",
    h("span", {class: `chip${now?.role === "LEADER" ? " main" : ""}`}, now ? role(now) : "no answer"),
    member.self ? h("span", {class: "quiet here"}, "this page") : null);
  const peer = own.peers?.find(one => one.id === member.id);
  if (!now) {
    return h("article", {class: "panel away"}, head, facts([["Network", peer?.connected ? "connected, but no answer" : peer?.failure || "not connected"]]));
  }
  const lag = Math.max(0, (leaderOf(cluster)?.figures ?? now).commit - now.applied);
  const old = before?.members.find(one => one.id === member.id)?.figures;
  const recent = between(old, now, one => one.times.wal);
  const forces = total(recent) > 0 ? recent : now.times.wal;
  const certificates = certificatesOf(now);
  return h("article", {class: "panel"}, head, facts([
    ["Health", healthOf(now)],
    ["Log", `${number(now.last)}, term ${number(now.term)}`],
    ["Behind", lag === 0 ? "nothing" : `${number(lag)} ${lag === 1 ? "entry" : "entries"}`],
    ["Disk", `fsync ${time(quantile(forces, 0.5))}, 99 % within ${time(quantile(forces, 0.99))}`],
    ["Network", member.self ? "–" : !peer?.connected ? "not connected to this member"
      : total(peer.trips) === 0 ? "connected" : `${time(quantile(peer.trips, 0.5))} there and back`],
    ["Data", `${number(now.keys)} keys, ${size(now.diskBytes ?? now.databaseBytes)} on disk`],
    ["Quota", quotaOf(now)],
    ["Memory", `${size(now.heapBytes)} of ${size(now.heapBytesMax)}`],
    certificates && ["TLS", certificates]]));
}

/** @returns {View} */
export function clusterView() {
  const sentence = h("p", {class: "lead"});
  const findings = findingList();
  const members = h("div", {class: "members"});
  const events = h("ol", {class: "events"});
  const charts = chartGrid();
  let told = "";

  return {
    element: h("div", null, h("h1", null, "Cluster"), sentence, findings.element, members,
      h("h2", {class: "apart"}, "The last ten minutes of this page"), charts.element,
      h("section", {class: "panel"}, h("h2", null, "The last hour"), events)),
    needs: ["cluster"],
    stop: charts.stop,
    update({member, cluster, clusterBefore}) {
      if (!cluster) {
        return;
      }
      const sorted = {...cluster, members: cluster.members.toSorted((one, other) => one.name.localeCompare(other.name, "en", {numeric: true}))};
      say(sentence, sentenceOf(sorted));
      findings.update(allFindings(sorted));
      fill(members, sorted.members.map(one => card(one, cluster, clusterBefore, member)));
      const names = new Map(cluster.members.map(one => [one.id, one.name || one.id]));
      const text = JSON.stringify(cluster.events) + [...names.values()].join();
      if (text !== told) {
        told = text;
        fill(events, cluster.events.length === 0 ? h("li", null, "Nothing has changed.") : cluster.events.map(event =>
          h("li", null, h("time", {datetime: new Date(event.at).toISOString()}, new Date(event.at).toLocaleTimeString("en", {hourCycle: "h23"})),
            happened(event, id => names.get(id) ?? id))));
      }
      charts.update();
    },
  };
}
