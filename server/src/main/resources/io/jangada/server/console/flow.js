// The first view: the picture with the traffic of this member, what is inside its parts, and single requests on their way.
import {facts, fill, h, say} from "./dom.js";
import {flows, number, perSecond, quantile, role, size, summary, time} from "./figures.js";
import {flowsOf, picture} from "./picture.js";
import {requests} from "./requests.js";

const about = {
  client: "Programs that use the etcd API, on the client port.",
  raftNode: "Ties the parts together: it saves, sends and applies in a safe order.",
  Node: "A single loop that hands everything that waits to the protocol, and takes the result. It never blocks.",
  raft: "The protocol. It decides who leads and what is committed, and touches neither disk nor network.",
  network: "One connection to each other member.",
  "state machine": "The keys and values. All members apply the same commands in the same order.",
  "log on disk": "Everything is forced to disk here before a member acknowledges it.",
};

function inside(name, of) {
  const now = of.now;
  const disk = [["Forces of the log", perSecond(of.forceRate)],
    ["A force takes", `${time(quantile(of.forces, 0.5))}; 99 % within ${time(quantile(of.forces, 0.99))}`],
    ["Entries in the log", `${number(now.first)} to ${number(now.last)}`]];
  switch (name) {
    case "client":
      return of.kinds.map(kind => [kind.name,
        `${perSecond(kind.rate)}, ${time(quantile(kind.times, 0.5))}; 99 % within ${time(quantile(kind.times, 0.99))}`]);
    case "raftNode":
      return [["Proposals without an answer", number(now.proposals)], ["Reads without an answer", number(now.reads)],
        ["Entries that wait to be applied", number(of.toApply)], ...disk.slice(0, 2)];
    case "Node":
      return [["Role", role(now)], ["Term", number(now.term)], ["Entries that wait for a majority", number(of.toCommit)]];
    case "raft":
      return [["Last entry", number(now.last)], ["Committed up to", number(now.commit)], ["Applied up to", number(now.applied)],
        ["Unstable entries", of.unstable === null ? "known on the leader only" : number(of.unstable)],
        ...Object.entries(now.progress ?? {}).filter(([id]) => id !== now.id).map(([id, one]) =>
          [names(id), `has ${number(one.match)}, ${number(one.inflight)} messages in flight${one.paused ? ", paused" : ""}`])];
    case "network":
      return of.peers.length === 0 ? [["Other members", "none"]] : of.peers.map(peer => [names(peer.id), peer.connected
        ? `sent ${perSecond(peer.sentRate)} (${size(peer.sentBytes)}/s), received ${perSecond(peer.receivedRate)}, ${number(peer.queued.messages)} wait, ${number(peer.dropped.messages)} dropped ever`
        : `not connected: ${peer.failure || "no reason known"}`]);
    case "state machine":
      return [["Revision", number(now.revision)], ["Keys", number(now.keys)], ["Entries that wait", number(of.toApply)],
        ["A command takes", time(quantile(of.applies, 0.5))], ["Database", size(now.databaseBytes)]];
    default:
      return disk;
  }
}

let names = id => id;

/** The view. `update` takes two answers of the member, and the cluster's. */
export function flowView(context) {
  let chosen = "", last = null;
  const drawing = picture(name => {
    chosen = name;
    show();
  });
  const title = h("h1", null, "Flow");
  const sentence = h("p", {class: "lead"});
  const legend = h("p", {class: "legend"});
  const detail = h("section", {class: "panel", "aria-live": "off", "aria-label": "Inside a part"});
  const rows = Object.fromEntries(flowsOf.map(flow => [flow.id, {rate: h("td"), waiting: h("td"), time: h("td")}]));
  const speeds = h("fieldset", {class: "choice"}, h("legend", null, "Speed of the dots"),
    [["Live", 1], ["Slow", 0.25], ["Very slow", 0.06]].map(([label, factor]) => h("label", null,
      h("input", {type: "radio", name: "speed", checked: factor === 1, onchange: () => drawing.setSpeed(factor)}), label)));
  const traced = requests(drawing, context);

  function show() {
    if (!chosen) {
      fill(detail, h("p", {class: "quiet"}, "Choose a box to see what is inside it now."));
    } else if (last) {
      fill(detail, h("h2", null, chosen), h("p", null, about[chosen]), facts(inside(chosen, last)));
    }
  }

  show();
  return {
    element: h("div", {class: "flow"}, title, sentence, drawing.element,
      h("div", {class: "below"}, legend, speeds), detail,
      h("section", {class: "panel"}, h("h2", null, "The four flows"),
        h("div", {class: "scroll"}, h("table", {class: "flows"},
          h("thead", null, h("tr", null, ["Flow", "Now", "Waiting", "Takes"].map(head => h("th", {scope: "col"}, head)))),
          h("tbody", null, flowsOf.map(flow => h("tr", null,
            h("th", {scope: "row"}, flow.name, h("span", {class: "quiet"}, flow.about)),
            rows[flow.id].rate, rows[flow.id].waiting, rows[flow.id].time)))))),
      traced.element),
    start: drawing.start,
    needs: ["member", "cluster"],
    update({member, before, cluster}) {
      const of = last = flows(before, member);
      const known = new Map((cluster?.members ?? []).map(one => [one.id, one.name || one.id]));
      names = id => known.get(id) ?? id;
      drawing.update(of, of.peers.map(peer => ({id: peer.id, name: names(peer.id)})));
      const waits = summary(of);
      const rates = {request: of.writeRate + of.readRate, applying: of.applyRate, sending: of.sentRate, receiving: of.receivedRate};
      for (const [id, row] of Object.entries(rows)) {
        say(row.rate, perSecond(rates[id]));
        say(row.waiting, waits[id].waiting);
        say(row.time, waits[id].time);
      }
      const self = names(member.id);
      say(sentence, member.role === "LEADER"
        ? `${self} leads the cluster, which applies ${perSecond(of.applyRate).replace("/s", "")} commands a second.`
        : member.leader ? `${self} follows ${names(member.leader)}, and passes on the writes of its clients.`
          : `${self} knows of no leader: writes wait until there is one.`);
      say(legend, drawing.unit() === 1 ? "A dot is one message." : `A dot is ${number(drawing.unit())} messages.`);
      if (chosen) {
        show();
      }
      traced.update();
    },
  };
}
