// The cluster view: what the members have found, the members side by side, what has happened, and charts.
import {facts, fill, h, say} from "./dom.js";
import {between, number, quantile, size, time, timeOfDay, total} from "./figures.js";
import {chartGrid} from "./charts.js";
import {allFindings, certificatesOf, findingList, healthOf, leaderOf, quotaOf, sentenceOf} from "./health.js";
import {absence, roleOf} from "./members.js";

/** @import {Seen} from "./members.js" */
/** @import {Cluster, ClusterEvent, Figures, View} from "./types.js" */

/** @type {Record<string, string>} */
const changes = {ADD_NODE: "became a voter", ADD_LEARNER_NODE: "became a learner", REMOVE_NODE: "was removed", UPDATE_NODE: "was updated"};

/**
 * @param {ClusterEvent} event
 * @param {(id: string) => string} name
 */
function happened(event, name) {
  switch (event.kind) {
    case "leader": return `This member learned that ${name(event.leader ?? "")} is the leader in term ${event.term}.`;
    case "leader-lost": return `This member had no leader in term ${event.term}.`;
    case "members": return !event.changes?.length ? `The cluster has ${event.voters} voters and ${event.learners} learners.`
      : `${event.changes.map(one => `${name(one.member)} ${changes[one.type] ?? one.type}`).join(", ")}.`;
    case "restored": return "This member received a snapshot from the leader.";
    case "disk-full": return "This member's disk was full.";
    case "disk-has-room": return "This member's disk has free space again.";
    case "disk-slow": return `A WAL fsync on this member took ${time((event.millis ?? 0) / 1000)}.`;
    default: return event.kind;
  }
}

/**
 * @param {Seen} member
 * @param {Cluster} cluster
 * @param {Figures} own the figures of the page's member
 */
function card(member, cluster, own) {
  const now = member.answers ? member.history[0] : null;
  const release = ["Release", member.release || "unknown"];
  const head = h("h2", null, member.name, " ",
    h("span", {class: `chip${now?.role === "LEADER" ? " main" : ""}`}, roleOf(member)),
    member.self ? h("span", {class: "quiet here"}, "serves this page") : null);
  const peer = own.peers.find(one => one.id === member.id);
  if (!now) {
    return h("article", {class: "panel away"}, head, facts([["Health", h("span", {class: "problem"}, absence(member))], release,
      ["Network", peer?.connected ? "connected, but not responding" : peer?.failure || "not connected"]]));
  }
  const leader = leaderOf(cluster)?.figures, lag = leader && Math.max(0, leader.commit - now.applied);
  const recent = between(member.history[1], now, one => one.times.wal);
  const forces = total(recent) > 0 ? recent : now.times.wal;
  const certificates = certificatesOf(now);
  return h("article", {class: "panel"}, head, facts([
    ["Health", healthOf(now)],
    release,
    ["Log", `${number(now.last)}, term ${number(now.term)}`],
    ["Lag", !leader ? "unknown without a leader" : lag === 0 ? "none" : `${number(lag)} ${lag === 1 ? "entry" : "entries"}`],
    ["fsync", `p50 ${time(quantile(forces, 0.5))}, p99 ${time(quantile(forces, 0.99))}`],
    ["Network", member.self ? "–" : !peer?.connected ? "not connected to this member"
      : total(peer.trips) === 0 ? "connected" : `${time(quantile(peer.trips, 0.5))} round trip`],
    ["Data", `${number(now.keys)} keys, ${size(now.diskBytes)} on disk`],
    ["Quota", quotaOf(now)],
    ["Heap", `${size(now.heapBytes)} of ${size(now.heapBytesMax)}`],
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
      h("h2", {class: "apart"}, "Metrics from the last ten minutes"), charts.element,
      h("section", {class: "panel"}, h("h2", null, "Events in the last hour"), events)),
    stop: charts.stop,
    update({member, cluster, members: known}) {
      const sorted = {...cluster, members: cluster.members.toSorted((one, other) => one.name.localeCompare(other.name, "en", {numeric: true}))};
      say(sentence, sentenceOf(sorted));
      findings.update(allFindings(sorted));
      fill(members, known.map(one => card(one, cluster, member)));
      const names = new Map(cluster.members.map(one => [one.id, one.name || one.id]));
      const text = JSON.stringify(cluster.events) + [...names.values()].join();
      if (text !== told) {
        told = text;
        fill(events, cluster.events.length === 0 ? h("li", null, "No events.") : cluster.events.map(event =>
          h("li", null, h("time", {datetime: new Date(event.at).toISOString()}, timeOfDay(event.at)),
            happened(event, id => names.get(id) ?? id))));
      }
      charts.update(known);
    },
  };
}
