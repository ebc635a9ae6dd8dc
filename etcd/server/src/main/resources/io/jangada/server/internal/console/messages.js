// The Raft messages between the members: live rates from the members' counters, or the messages of a recorded trace.
import {perSecond, rate} from "./figures.js";
import {leaderIn} from "./replay.js";
import {entryName} from "./step-figures.js";

/** @import {Seen} from "./members.js" */
/** @import {Moment, Story} from "./story.js" */
/** @import {Step} from "./types.js" */

/**
 * Messages from one member to another, by their places in the member list. The places are equal for an exchange with the client.
 * @typedef {{from: number, to: number, labels: string[][], state: "live" | "dropped" | "past" | "current"}} Arrow
 */

/**
 * The type and rate of the messages that `member` has exchanged with `peer` between its last two samples.
 * @param {Seen} member
 * @param {Seen} peer
 * @param {"sent" | "received"} way
 */
function rates(member, peer, way) {
  const [now, before] = member.history;
  const types = member.answers ? now.inside.messages.filter(one => one.peer === peer.id).map(one => one.type) : undefined;
  return types?.sort().flatMap(type => {
    const count = rate(before, now, one => one.inside.messages.find(kind => kind.peer === peer.id && kind.type === type)?.[way] ?? 0);
    return count ? [[type, perSecond(count < 1 ? count : Math.round(count))]] : [];
  });
}

/**
 * The sender's counters are used, or the receiver's if the sender reports none. Each pair's requests come before its responses.
 * @param {Seen[]} members
 * @returns {Arrow[]}
 */
export function liveMessages(members) {
  /** @type {(from: number, to: number) => Arrow[]} */
  const between = (from, to) => {
    const sender = members[from], receiver = members[to];
    const labels = rates(sender, receiver, "sent") ?? rates(receiver, sender, "received") ?? [];
    const isDropped = sender.answers && sender.history[0].peers.some(one => one.id === receiver.id && !one.connected);
    return labels.length === 0 ? [] : [{from, to, labels, state: isDropped ? "dropped" : "live"}];
  };
  return members.flatMap((member, one) => members.slice(0, one).flatMap((ignored, other) => member.history.at(0)?.role === "LEADER"
    ? [...between(one, other), ...between(other, one)] : [...between(other, one), ...between(one, other)]));
}

/**
 * The sender, receiver, type and payload of the message that `step` records.
 * @param {Story} story
 * @param {Step} step
 * @returns {string[] | undefined}
 */
function messageOf(story, {name, member, peer}) {
  const leader = leaderIn(story.steps) ?? member;
  return {
    "received": [member, member, "Request", "from the client"],
    "answered": [member, member, story.error ? "Error" : "Response", "to the client"],
    "forwarded": [member, peer, "MsgProp"],
    "sent": [member, peer, "MsgApp", entryName(story)],
    "acknowledged": [peer, member, "MsgAppResp"],
    "committed": leader === member ? undefined : [leader, member, "Commit index"], // The trace does not say which message carried it.
    "index asked": [member, peer, "MsgReadIndex"],
    "confirmed": [peer, member, "MsgHeartbeatResp"],
    "timeout now": [peer, member, "MsgTimeoutNow"],
    "pre vote asked": [member, peer, "MsgPreVote"],
    "pre vote received": [peer, member, "MsgPreVoteResp"],
    "vote asked": [member, peer, "MsgVote"],
    "vote received": [peer, member, "MsgVoteResp"],
  }[name];
}

/**
 * The recorded messages up to `moment`, oldest first.
 * @param {Seen[]} members
 * @param {Moment} moment
 * @returns {Arrow[]}
 */
export function tracedMessages(members, {story, at}) {
  return story.steps.slice(0, at + 1).flatMap((step, place) => {
    const [sender, receiver, ...label] = messageOf(story, step) ?? [];
    const [from, to] = [sender, receiver].map(name => members.findIndex(one => one.name === name));
    return from < 0 || to < 0 ? [] : [{from, to, labels: [label], state: place === at ? "current" : "past"}];
  });
}
