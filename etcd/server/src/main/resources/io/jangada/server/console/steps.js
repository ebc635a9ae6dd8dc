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
    return {...receives, way: `${receives.way} append unstable`, text: `${member} takes the MsgApp from recvc. Its log matches the leader's, so it appends the entry to unstable.`};
  }
  return all.some(one => one.name === "forwarded")
    ? {...receives, way: `${receives.way} append unstable`, text: `The leader ${member} takes the MsgProp from recvc, and appends the command to unstable as a new entry.`}
    : {flow: "request", way: "propc Step append unstable", text: `Step takes the command from propc. ${member} leads, so it appends the command to unstable as a new entry.`};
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
    "proposed": {flow: "request", way: "client Propose propc", text: `raftNode of ${member} calls Propose, and the command waits in propc.`},
    "forwarded": {...sends, way: `propc Step | ${sends.way}`, text: `${member} does not lead, so it sends the command to ${peer} in a MsgProp.`},
    "appended": appended(step, all),
    "sent": {...sends, text: `A Ready of ${member} has a MsgApp with the entry. raftNode sends it to ${peer}, without waiting for its own disk.`},
    "written": {...saves, text: `raftNode of ${member} writes the Ready's entry to the WAL. The entry is not durable yet.`},
    "forced": {flow: "applying", way: `WAL Storage Advance advancec raftLog${follows ? " | network" : ""}`,
      text: `The fsync of ${member}'s WAL has ended. raftNode adds the entry to Storage, and Advance takes it out of unstable.${follows ? " Only now does it send MsgAppResp." : ""}`},
    "acknowledged": {...receives, text: `${member} gets the MsgAppResp of ${peer}: the entry is on that member's disk.`},
    "committed": {flow: "receiving", way: follows ? `${receives.way} | raftLog` : "Step | raftLog", text: follows
      ? `${member} learns the new commit index from the leader.` : `A majority has the entry on disk, so ${member} commits it. It can no longer be lost.`},
    "applying": {flow: "applying", way: "raft readyc Ready machine", text: `A Ready of ${member} has the committed entry. raftNode gives it to the state machine.`},
    "applied": {flow: "applying", way: "machine Advance advancec raftLog", text: `The state machine of ${member} has applied the command. Advance reports that through advancec.`},
  }[step.name];
}

/**
 * @param {Step} step
 * @returns {Told | undefined}
 */
function ofRead({name, member, peer}) {
  const asksAll = "notes its commit index, and sends heartbeats to make sure that it still leads.";
  return {
    "index asked": {...sends, way: `Step | ${sends.way}`, text: peer
      ? `${member} may lag behind. It asks the leader ${peer} for the commit index, in a MsgReadIndex.` : `The leader ${member} ${asksAll}`},
    "quorum asked": {...receives, way: `${receives.way} | ${sends.way}`, text: `The leader ${member} gets the MsgReadIndex. It ${asksAll}`},
    "confirmed": {...receives, text: `${member} gets the MsgHeartbeatResp of ${peer}, which still follows it.`},
    "index known": {flow: "applying", way: "raft readyc Ready", text: `A majority has confirmed the leader. A Ready tells raftNode of ${member} which index the read needs.`},
    "applied": {flow: "applying", way: "Ready machine", text: `The state machine of ${member} has applied all entries up to that index.`},
    "read": {flow: "applying", way: "machine", text: `${member} reads its own state. Nothing goes into the log.`},
  }[name];
}

/**
 * @param {Step} step
 * @param {Step[]} all
 * @returns {Told | undefined}
 */
function ofElection({name, member, peer}, all) {
  const begins = all[0].name === name ? `${member} has heard no leader for an election timeout. It` : member;
  return {
    "leader gone": {flow: "receiving", way: "network", text: `The process of the leader ${peer} has ended. ${member} notices that at once, and need not wait for a timeout.`},
    "timeout now": {...receives, text: `The leader ${peer} hands over: its MsgTimeoutNow tells ${member} to campaign at once.`},
    "pre candidate": {...decides, text: `${begins} becomes a pre-candidate, and keeps its term until it knows that it can win.`},
    "pre vote asked": {...sends, text: `${member} asks ${peer} in a MsgPreVote whether it would get its vote.`},
    "pre vote granted": {...receives, text: `${member} would vote for ${peer}: it knows no live leader, and its own log is not newer.`},
    "pre vote refused": {...receives, text: `${member} would not vote for ${peer}.`},
    "pre vote received": {...receives, text: `${member} gets the MsgPreVoteResp of ${peer}, and counts it.`},
    "candidate": {...saves, way: `Step | ${saves.way}`, text: `${begins} becomes a candidate: it raises its term, votes for itself, and saves both to the WAL.`},
    "vote asked": {...sends, text: `${member} asks ${peer} for its vote. The MsgVote leaves once the new term is on disk.`},
    "vote granted": {...receives, way: `${receives.way} | ${saves.way}`, text: `${member} votes for ${peer}. It saves the vote to the WAL before it answers, so it cannot vote twice in this term.`},
    "vote refused": {...receives, text: `${member} refuses ${peer} its vote: it has voted for another member, or its own log is newer.`},
    "vote received": {...receives, text: `${member} gets the MsgVoteResp of ${peer}, and counts it.`},
    "leader": {...decides, way: "Step append unstable", text: `${member} has the votes of a majority, and leads. It appends an empty entry of the new term.`},
    "follows": {...receives, text: `${member} hears from the new leader, and follows ${peer}.`},
    "first commit": {flow: "receiving", way: "Step | raftLog", text: `A majority has the empty entry, so ${member} commits it, and all earlier entries with it.`},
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
    return {flow: "request", way: "client", text: `${step.member} has read the client's request.`};
  }
  if (step.name === "answered") {
    return {flow: "applying", way: error ? "client" : "machine client",
      text: error ? `The request fails. ${step.member} answers with ${error}` : `${step.member} answers the client.`};
  }
  const isWrite = all.some(one => one.name === "proposed");
  return (isWrite ? ofWrite(step, all) : ofRead(step) ?? ofElection(step, all) ?? ofWrite(step, all)) ?? {flow: "", way: "", text: `${step.member}: ${step.name}.`};
}
