// What each step of a request or an election means, and where the picture has it.
import {leaderIn} from "./replay.js";

/** @import {Step} from "./types.js" */

/** @typedef {{flow: string, way: string, text: string}} Told */

const sends = {flow: "sending", way: "raft readyc Ready network"};
const receives = {flow: "receiving", way: "network receive recvc Step"};
const decides = {flow: "request", way: "Step"};
const saves = {flow: "applying", way: "raft readyc Ready WAL"};

/**
 * @param {Step} step
 * @param {Step[]} all
 * @returns {Told}
 */
function appended({member}, all) {
  if (member !== leaderIn(all)) {
    return {...receives, way: `${receives.way} append unstable`, text: `${member} takes the MsgApp from recvc. Its log matches the leader's, so it appends the entry to its unstable (in-memory) log.`};
  }
  return all.some(one => one.name === "forwarded")
    ? {...receives, way: `${receives.way} append unstable`, text: `The leader ${member} takes the MsgProp from recvc, and appends the command to its unstable (in-memory) log.`}
    : {flow: "request", way: "propc Step append unstable", text: `Step takes the command from propc. ${member} is the leader, so it appends the command to its unstable (in-memory) log.`};
}

/**
 * @param {Step} step
 * @param {Step[]} all
 * @returns {Told | undefined}
 */
function ofWrite(step, all) {
  const {member, peer} = step;
  const follows = all.some(one => one.peer === member && one.name === "sent");
  return {
    "proposed": {flow: "request", way: "client Propose propc", text: `On ${member}, raftNode calls Propose, and the command waits in propc, the proposal queue.`},
    "forwarded": {...sends, way: `propc Step | ${sends.way}`, text: `${member} is not the leader, so it forwards the command to ${peer} in a MsgProp.`},
    "appended": appended(step, all),
    "sent": {...sends, text: `${member} replicates the entry to ${peer} in a MsgApp, without waiting for its own fsync.`},
    "written": {...saves, text: `${member} writes the entry to its write-ahead log (WAL). The entry is not durable yet.`},
    "forced": {flow: "applying", way: `WAL Storage Advance advancec raftLog${follows ? " | network" : ""}`,
      text: `The WAL fsync finishes on ${member}. The entry is now durable, and moves from unstable to Storage.${follows ? " Only now does the follower send its MsgAppResp." : ""}`},
    "acknowledged": {...receives, text: `${member} receives a MsgAppResp from ${peer}: the entry is on that member's disk.`},
    "committed": {flow: "receiving", way: follows ? `${receives.way} | raftLog` : "Step | raftLog", text: follows
      ? `${member} learns the new commit index from the leader.` : `A quorum has the entry on disk, so ${member} commits it. The entry can no longer be lost.`},
    "applying": {flow: "applying", way: "raft readyc Ready machine", text: `On ${member}, raftNode takes the committed entry from a Ready and passes it to the state machine.`},
    "applied": {flow: "applying", way: "machine Advance advancec raftLog", text: `The state machine on ${member} has applied the command. Advance notifies raft through advancec.`},
  }[step.name];
}

/**
 * @param {Step} step
 * @returns {Told | undefined}
 */
function ofRead({name, member, peer}) {
  const asksAll = "records its commit index and sends heartbeats to confirm that it is still the leader.";
  return {
    "index asked": {...sends, way: `Step | ${sends.way}`, text: peer
      ? `${member} may have stale data, so it requests the commit index from the leader ${peer} in a MsgReadIndex.` : `The leader ${member} ${asksAll}`},
    "quorum asked": {...receives, way: `${receives.way} | ${sends.way}`, text: `The leader ${member} receives the MsgReadIndex. It ${asksAll}`},
    "confirmed": {...receives, text: `${member} receives a MsgHeartbeatResp from ${peer}, which still accepts ${member} as the leader.`},
    "index known": {flow: "applying", way: "raft readyc Ready", text: `A quorum has confirmed the leader. On ${member}, a Ready delivers the read index to raftNode.`},
    "applied": {flow: "applying", way: "Ready machine", text: `The state machine on ${member} has applied all entries up to the read index.`},
    "read": {flow: "applying", way: "machine", text: `${member} serves the read from its local state, without writing to the log.`},
  }[name];
}

/**
 * @param {Step} step
 * @param {Step[]} all
 * @returns {Told | undefined}
 */
function ofElection({name, member, peer}, all) {
  const begins = all[0].name === name ? `${member} has not heard from a leader for an election timeout. It` : member;
  return {
    "leader gone": {flow: "receiving", way: "network", text: `The leader ${peer} has exited. ${member} detects this immediately, so failover starts without an election timeout.`},
    "timeout now": {...receives, text: `The leader ${peer} transfers leadership: its MsgTimeoutNow tells ${member} to campaign at once.`},
    "pre candidate": {...decides, text: `${begins} becomes a pre-candidate, and keeps its term until it knows that it can win.`},
    "pre vote asked": {...sends, text: `${member} sends a MsgPreVote to check whether ${peer} would vote for it.`},
    "pre vote granted": {...receives, text: `${member} would vote for ${peer}: ${member} has no live leader, and the log of ${peer} is at least as up to date.`},
    "pre vote refused": {...receives, text: `${member} would not vote for ${peer}.`},
    "pre vote received": {...receives, text: `${member} receives and counts the MsgPreVoteResp from ${peer}.`},
    "candidate": {...saves, way: `Step | ${saves.way}`, text: `${begins} becomes a candidate: it increments its term, votes for itself, and saves both to the WAL.`},
    "vote asked": {...sends, text: `${member} asks ${peer} for its vote. It sends the MsgVote once the new term is on disk.`},
    "vote granted": {...receives, way: `${receives.way} | ${saves.way}`, text: `${member} votes for ${peer}. It saves the vote to the WAL before it responds, so it cannot vote twice in this term.`},
    "vote refused": {...receives, text: `${member} rejects the vote request from ${peer}, because ${member} has voted for another member, or its own log is newer.`},
    "vote received": {...receives, text: `${member} receives and counts the MsgVoteResp from ${peer}.`},
    "leader": {...decides, way: "Step append unstable", text: `${member} wins a quorum of votes and becomes the leader. It appends an empty entry for the new term.`},
    "follows": {...receives, text: `${member} hears from the new leader ${peer}, and becomes its follower.`},
    "first commit": {flow: "receiving", way: "Step | raftLog", text: `A quorum has the empty entry, so ${member} commits it, and all earlier entries with it.`},
  }[name];
}

/**
 * The sentence for `step`, and its way through the picture.
 * @param {Step} step
 * @param {Step[]} all the steps of its request or election
 * @param {string} [error] of the request, if it has failed
 * @returns {Told}
 */
export function tell(step, all, error) {
  if (step.name === "received") {
    return {flow: "request", way: "client", text: `${step.member} receives the client's request.`};
  }
  if (step.name === "answered") {
    return {flow: "applying", way: error ? "client" : "machine client",
      text: error ? `The request fails. ${step.member} returns ${error}` : `${step.member} sends the response to the client.`};
  }
  const isWrite = all.some(one => one.name === "proposed");
  return (isWrite ? ofWrite(step, all) : ofRead(step) ?? ofElection(step, all) ?? ofWrite(step, all)) ?? {flow: "", way: "", text: `${step.member}: ${step.name}.`};
}
