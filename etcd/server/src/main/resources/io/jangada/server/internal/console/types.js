// The answers of the console's routes. Only the type checker reads this file.

/**
 * The only answer that needs no login. The demo adds the last two fields.
 * @typedef {{console: string, json: boolean, requests: boolean, etcd: string, quorumLost?: boolean, auth?: boolean,
 *   demo?: boolean, trickleAddress?: string}} About
 */

/**
 * A histogram of times. `least` is the first bound in seconds, and each bound is twice the one before.
 * @typedef {{least: number, counts: number[]}} Times
 */

/** @typedef {{messages: number, bytes: number}} Traffic */

/**
 * The connection of a member to another one.
 * @typedef {object} Peer
 * @property {string} id
 * @property {boolean} connected
 * @property {string} failure
 * @property {Traffic} sent
 * @property {Traffic} received
 * @property {Traffic} dropped
 * @property {Traffic} queued
 * @property {Times} trips
 */

/**
 * What the leader knows of a member's log.
 * @typedef {{match: number, next: number, state: string, inflight: number, paused: boolean, active: boolean}} Progress
 */

/**
 * One of Node's channels: the items that have ever entered it, and those that wait in it.
 * @typedef {{count: number, waiting: number}} Channel
 */

/** @typedef {"propc" | "recvc" | "readyc" | "advancec"} ChannelName */

/**
 * The contents of a Ready. A range of entries is its first and its last index.
 * @typedef {object} Ready
 * @property {number} number
 * @property {number} ageMillis
 * @property {[number, number]} [entries]
 * @property {[number, number]} [committed]
 * @property {{term: number, commit: number}} [hardState]
 * @property {number} [snapshot]
 * @property {Record<string, number>} messages by type
 * @property {number} reads
 */

/** @typedef {{peer: string, type: string, sent: number, received: number}} MessageCount */

/**
 * A member's log at one moment. `terms` has the first index of each of the newest terms, oldest first.
 * @typedef {object} Log
 * @property {number} first
 * @property {number} snapshot
 * @property {number} applied
 * @property {number} committed
 * @property {number} stable
 * @property {number} last
 * @property {{index: number, term: number}[]} terms
 */

/**
 * The inside of a member.
 * @typedef {object} Inside
 * @property {Record<ChannelName, Channel>} channels
 * @property {Ready[]} readys the last ones that had more than heartbeats, newest first
 * @property {MessageCount[]} messages
 * @property {number} openAppends
 * @property {Log} log
 */

/**
 * The figures of a member.
 * @typedef {object} Figures
 * @property {string} id
 * @property {string} name
 * @property {string} release empty if the member does not run from a jar
 * @property {number} millis the member's clock
 * @property {string} role
 * @property {string} leader
 * @property {number} term
 * @property {number} first
 * @property {number} last
 * @property {number} commit
 * @property {number} applied
 * @property {number} proposals
 * @property {number} reads
 * @property {boolean} [quorumLost]
 * @property {boolean} votes
 * @property {boolean} stopped
 * @property {number} revision
 * @property {number} databaseBytes what counts for the quota
 * @property {number} diskBytes
 * @property {number} quotaBytes
 * @property {number} [keys]
 * @property {number} heapBytes
 * @property {number} heapBytesMax
 * @property {Record<string, Times>} times
 * @property {Peer[]} peers
 * @property {Record<string, Progress>} [progress] only on the leader
 * @property {Inside} inside
 * @property {import("./health.js").Finding[]} [health] the member's judgement of itself
 * @property {import("./health.js").Certificate[]} [certificates]
 */

/**
 * A member of the cluster; `figures` is null if it did not respond.
 * @typedef {{id: string, name: string, learner: boolean, self: boolean, clientUrls: string[], figures: Figures | null, down?: Outage}} Member
 */

/** @typedef {{since: number, orEarlier: boolean}} Outage */

/**
 * @typedef {object} ClusterEvent
 * @property {string} kind
 * @property {number} at
 * @property {string} [leader]
 * @property {number} [term]
 * @property {{type: string, member: string}[]} [changes]
 * @property {number} [voters]
 * @property {number} [learners]
 * @property {number} [millis]
 */

/** @typedef {{members: Member[], alarms: {member: string, alarm: string}[], events: ClusterEvent[]}} Cluster */

/**
 * The last answers of the page's member, of the cluster, and of each member.
 * @typedef {{member: Figures, cluster: Cluster, members: import("./members.js").Seen[]}} Answers
 */

/**
 * A view of the page. `start` runs once `element` is on the page, `update` after each answer, `tick` each second.
 * @typedef {object} View
 * @property {HTMLElement} element
 * @property {() => void} [start]
 * @property {() => void} [stop]
 * @property {() => void} [tick]
 * @property {() => void} [recovered] runs when the member responds again, or has a quorum again
 * @property {(answers: Answers) => void} update
 */

/**
 * One step of a request or an election, on `member`. `nanos` counts from the first step; a step on an unrelated clock has none.
 * The steps of a write have its entry's `index`, if the member knows it.
 * @typedef {{name: string, member: string, peer: string, thread: string, nanos?: number, index?: number}} Step
 */

/** @typedef {{id: string, request: string, content: string, member: string, begun: string, tookNanos: number, error?: string}} Trace */

export {};
