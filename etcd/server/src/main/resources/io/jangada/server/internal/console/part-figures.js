// The figures that stand in each part of the picture.
import {h} from "./dom.js";
import {age, flows, joined, number, perSecond, quantile, rate, role, size, time, writes} from "./figures.js";
import {median} from "./members.js";

/** @import {Child} from "./dom.js" */
/** @import {Seen} from "./members.js" */
/** @import {ChannelName, Figures, Inside, Ready} from "./types.js" */

/** @param {Child[]} all */
export const lines = (...all) => all.map(line => line && h("div", null, line));
/** @param {Child} value */
export const figure = value => h("b", null, value);
/** @param {[number, number]} ends */
const span = ([first, last]) => first === last ? number(first) : `${number(first)}–${number(last)}`;
/** @type {(first: number, last: number) => Child} */
const entries = (first, last) => first > last ? "empty" : [first === last ? "entry " : "entries ", figure(span([first, last]))];

/** @param {Ready} ready */
function contents(ready) {
  const messages = Object.entries(ready.messages).map(([type, count]) => `${count} ${type}`).join(", ");
  const fields = [["Entries", ready.entries && span(ready.entries)], ["Snapshot", ready.snapshot && number(ready.snapshot)],
    ["HardState", ready.hardState && `term ${number(ready.hardState.term)}, commit ${number(ready.hardState.commit)}`],
    ["CommittedEntries", ready.committed && span(ready.committed)], ["ReadStates", ready.reads], ["Messages", messages]];
  return h("div", {class: "ready"}, h("span", {class: "when"}, `#${number(ready.number)}, ${age(ready.ageMillis)} ago:`), " ",
    fields.filter(([, value]) => value).map(([name, value]) => [h("span", null, `${name} `, figure(value)), " "]));
}

/**
 * The messages a second by type and peer.
 * @param {Seen} member
 * @param {(id: string) => string} name
 */
function traffic(member, name) {
  const [now, before] = member.history;
  const peers = [...now.peers].sort((one, other) => name(one.id).localeCompare(name(other.id), "en", {numeric: true}));
  if (peers.length === 0) {
    return "no peers";
  }
  const types = [...new Set(now.inside.messages.map(one => one.type))].sort();
  const ways = /** @type {const} */ (["sent", "received"]);
  /** @param {(peer: typeof peers[0]) => Child} cell */
  const each = cell => peers.map(peer => h("td", {colspan: 2, "data-peer": name(peer.id), class: peer.connected ? null : "problem"}, cell(peer)));
  return h("table", null,
    h("tr", {class: "peers"}, h("td"), each(peer => figure(name(peer.id)))),
    h("tr", {class: "trips"}, h("th", {scope: "row"}, "round trip"), each(peer => peer.connected
      ? time(median(member, one => one.peers.find(old => old.id === peer.id)?.trips) ?? quantile(peer.trips, 0.5)) : "no link")),
    h("tr", null, h("th", {scope: "row"}, "queue"), each(peer => number(peer.queued.messages))),
    h("tr", {class: "ways"}, h("th", {scope: "row"}, "per second"), peers.map(() => [h("td", null, "out"), h("td", null, "in")])),
    types.map(type => h("tr", {"data-type": type}, h("th", {scope: "row"}, type), peers.map(peer => ways.map(way => {
      const count = rate(before, now, one => one.inside.messages.find(kind => kind.peer === peer.id && kind.type === type)?.[way] ?? 0);
      return h("td", {"data-peer": name(peer.id), "data-way": way}, count === null ? "–" : count === 0 ? "·" : figure(perSecond(Math.max(1, Math.round(count))).replace("/s", "")));
    })))));
}

/**
 * The figures of the log, the channels and the Readys.
 * @param {Seen} member
 * @param {Inside} inside
 * @returns {Record<string, Child>}
 */
function insideFigures(member, inside) {
  const {log} = inside;
  const [now, before] = member.history;
  const channel = (/** @type {ChannelName} */ name) => [figure(perSecond(channelRate(before, now, name))), " ",
    h("span", null, "queue ", figure(number(inside.channels[name].waiting)))];
  return {
    propc: channel("propc"), recvc: channel("recvc"), readyc: channel("readyc"), advancec: channel("advancec"),
    Ready: inside.readys.map(contents),
    Storage: entries(log.first, log.stable),
    unstable: entries(log.stable + 1, log.last),
    raftLog: /** @type {const} */ (["last", "stable", "committed", "applied", "snapshot"]).map(mark => h("div", null, mark, figure(number(log[mark])))),
  };
}

/**
 * @param {Figures | undefined} before
 * @param {Figures} now
 * @param {ChannelName} name
 */
function channelRate(before, now, name) {
  return rate(before, now, one => one.inside.channels[name].count);
}

/**
 * What stands in each part for `member`, and the way on which something moves.
 * @param {Seen} member
 * @param {(id: string) => string} name
 * @returns {{figures: Record<string, Child>, busy: string}}
 */
export function partFigures(member, name) {
  const [now, before] = member.history;
  if (!now) {
    return {figures: {}, busy: ""};
  }
  const of = flows(before, now);
  const took = (/** @type {string[]} */ ...names) => figure(time(median(member, one => joined(names.map(each => one.times[each])))));
  const moving = {
    "client Propose propc Step": channelRate(before, now, "propc"), "network receive recvc Step": channelRate(before, now, "recvc"),
    "Step append unstable": rate(before, now, one => one.last), "raft readyc Ready": channelRate(before, now, "readyc"),
    "Ready network": of.sentRate, "Ready WAL Storage Advance": of.forceRate, "Ready machine Advance": of.applyRate,
    "machine client": of.writeRate || of.readRate, "Advance advancec raftLog": channelRate(before, now, "advancec"),
  };
  return {
    busy: member.answers ? Object.entries(moving).filter(([, count]) => count).map(([way]) => way).join("|") : "",
    figures: {
      client: lines(["writes ", figure(perSecond(of.writeRate)), ", p50 ", took(...writes)], ["reads ", figure(perSecond(of.readRate)), ", p50 ", took("Range")]),
      network: traffic(member, name),
      machine: lines(["applies ", figure(perSecond(of.applyRate)), ", p50 ", took("apply")], ["queue ", figure(number(Math.max(0, now.commit - now.applied)))],
        ["revision ", figure(number(now.revision)), ", ", figure(size(now.databaseBytes))]),
      receive: [figure(perSecond(rate(before, now, one => one.inside.messages.reduce((sum, kind) => sum + kind.received, 0)))), " from peers"],
      Propose: ["pending proposals ", figure(number(now.proposals))],
      WAL: lines(["fsync ", figure(perSecond(of.forceRate))], ["p50 ", h("span", {class: "force"}, took("wal"))],
        ["queue ", figure(number(now.inside.openAppends))]),
      Step: lines(figure(role(now)), ["term ", figure(number(now.term))], now.role !== "LEADER" && (now.leader ? ["follows ", figure(name(now.leader))] : "no leader"),
        ["pending reads ", figure(number(now.reads))]),
      ...insideFigures(member, now.inside),
    },
  };
}
