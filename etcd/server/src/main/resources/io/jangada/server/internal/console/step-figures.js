// What stands in each part of the picture at one step of a request or an election.
import {h} from "./dom.js";
import {number} from "./figures.js";
import {figure, lines} from "./part-figures.js";
import {kindOf, stateAt} from "./replay.js";

/** @import {Child} from "./dom.js" */
/** @import {State} from "./replay.js" */
/** @import {Story} from "./story.js" */
/** @import {Step} from "./types.js" */

/** @typedef {Record<string, Child>} Contents */

/** What the reader follows: the request, its entry, or a vote. @param {string} text */
const followed = text => h("span", {class: "followed"}, text);

/**
 * The followed entry. A write that has failed may have no index.
 * @param {Story} story
 */
export function entryName({steps, term}) {
  const index = steps.find(step => step.index)?.index;
  return index ? `entry ${number(index)}` : term ? "empty entry" : "the entry";
}

/**
 * The message or the Ready that passes in `step`, and is gone at the next one.
 * @param {Story} story
 * @param {Step} step
 * @param {State} state
 * @returns {Contents}
 */
function passing(story, {name, peer}, {role, vote}) {
  const entry = () => followed(entryName(story));
  /** @type {(type: string, load?: () => Child) => Contents} */
  const leaves = (type, load) => ({
    Ready: lines(["Messages ", figure(type), " ", load?.()]),
    network: lines([figure(type), ` to ${peer || "all followers"}`], load?.()),
  });
  /** @type {(type: string, from?: string) => Contents} */
  const arrives = (type, from = peer) => ({network: lines([figure(type), ` from ${from}`]), recvc: figure(type)});
  const hardState = {Ready: lines(["HardState ", followed(`term ${number(story.term)}, vote for ${vote}`)])};
  const proposer = story.steps.find(step => step.name === "forwarded")?.member;
  const isFollower = role === "follower";
  return {
    "forwarded": leaves("MsgProp", () => followed("the command")),
    "appended": isFollower ? arrives("MsgApp", "the leader") : proposer ? arrives("MsgProp", proposer) : {},
    "sent": leaves("MsgApp", entry),
    "written": {Ready: lines(["Entries ", entry()])},
    "forced": {advancec: figure("stable"), network: isFollower && lines([figure("MsgAppResp"), " to the leader"])},
    "acknowledged": arrives("MsgAppResp"),
    "applying": {Ready: lines(["CommittedEntries ", entry()])},
    "applied": {advancec: kindOf(story) === "write" && figure("applied")},
    "index asked": leaves(peer ? "MsgReadIndex" : "MsgHeartbeat"),
    "quorum asked": {...leaves("MsgHeartbeat"), recvc: figure("MsgReadIndex")},
    "confirmed": arrives("MsgHeartbeatResp"),
    "index known": {Ready: lines(["ReadStates ", followed("the read index")])},
    "leader gone": {network: lines([figure(peer), " is down"])},
    "timeout now": arrives("MsgTimeoutNow"),
    "pre vote asked": leaves("MsgPreVote"),
    "pre vote granted": arrives("MsgPreVote"),
    "pre vote refused": arrives("MsgPreVote"),
    "pre vote received": arrives("MsgPreVoteResp"),
    "candidate": hardState,
    "vote asked": leaves("MsgVote"),
    "vote granted": {...arrives("MsgVote"), ...hardState},
    "vote refused": arrives("MsgVote"),
    "vote received": arrives("MsgVoteResp"),
  }[name] ?? {};
}

/**
 * @param {Story} story
 * @param {State} state
 */
function client({error}, {done}) {
  if (done.has("answered")) {
    return figure(error ? "received an error" : "received the response");
  }
  return done.has("received") && (done.size === 1 ? followed("the request") : "waiting for the response");
}

/**
 * Where the entry of a write or of a new leader is.
 * @param {Story} story
 * @param {State} state
 * @returns {Contents}
 */
function ofEntry(story, {done, role, acknowledged}) {
  const entry = () => followed(entryName(story));
  const isOpen = done.has("proposed") && !done.has("answered");
  const marks = [["in the log", "appended"], ["stable", "forced"], ["committed", "committed"], ["applied", "applied"]];
  return {
    Propose: isOpen && "waiting for the result",
    propc: isOpen && !done.has("appended") && !done.has("forwarded") && followed("the command"),
    Step: lines(figure(role), acknowledged.length > 0 && ["acknowledged by ", figure(acknowledged.join(", "))]),
    unstable: done.has("appended") && !done.has("forced") && entry(),
    WAL: done.has("written") && lines(entry(), done.has("forced") ? "fsync done" : "waiting for fsync"),
    Storage: done.has("forced") && entry(),
    machine: done.has("applying") && lines([done.has("applied") ? "applied " : "applying ", entry()]),
    raftLog: done.has("appended") && lines(figure(entryName(story)), ...marks.map(([mark, name]) => [mark, done.has(name) ? figure("yes") : h("span", null, "not yet")])),
  };
}

/**
 * @param {Story} ignored
 * @param {State} state
 * @returns {Contents}
 */
function ofRead(ignored, {done, heard}) {
  return {
    Step: heard.length > 0 && lines(["confirmed by ", figure(heard.join(", "))]),
    machine: done.has("read") ? followed("the result") : done.has("applied") && "has reached the read index",
  };
}

/**
 * @param {Story} story
 * @param {State} state
 * @returns {Contents}
 */
function ofElection(story, state) {
  const {term} = story, {done, role, vote, heard} = state;
  const hasNewTerm = vote !== "" || ["follows", "vote refused", "appended"].some(name => done.has(name));
  return {
    ...ofEntry(story, state),
    Step: lines(figure(role), done.size > 0 && (hasNewTerm ? ["term ", figure(number(term))] : `not yet in term ${number(term)}`),
      heard.length > 0 && [hasNewTerm ? "votes from " : "pre-votes from ", figure(heard.join(", "))]),
    WAL: lines(vote !== "" && followed(`vote for ${vote}`), done.has("written") && followed(entryName(story))),
  };
}

/**
 * What stands in each part of `member` at the step `at`. The picture leaves out all other requests.
 * @param {Story} story
 * @param {number} at
 * @param {string} member
 * @returns {Contents}
 */
export function stepFigures(story, at, member) {
  const state = stateAt(story, at, member);
  const step = story.steps[at];
  const lasting = {write: ofEntry, read: ofRead, election: ofElection}[kindOf(story)];
  return {client: client(story, state), ...lasting(story, state), ...step.member === member && passing(story, step, state)};
}
