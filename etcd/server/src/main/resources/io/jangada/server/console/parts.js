// The parts of a member by etcd's names, and the four flows through them.

/**
 * @typedef {object} Part
 * @property {string} name in etcd
 * @property {string} type the class or the member of a class that is this part in Jangada
 * @property {string} about
 * @property {boolean} [holds] whether other parts lie inside it
 */

/** @type {Record<string, Part>} */
export const parts = {
  raftNode: {name: "raftNode", type: "RaftNode", holds: true, about: "does what raft asks for: it saves, sends and applies, in a safe order."},
  Node: {name: "Node", type: "Node", holds: true, about: "puts queues before raft, so that any thread may call it. One loop empties them, and never blocks."},
  raft: {name: "raft", type: "Raft", holds: true, about: "is the protocol. It decides who leads and what is committed, and touches neither disk nor network."},
  raftLog: {name: "raftLog", type: "RaftLog", holds: true, about: "is the log as raft sees it: the entries in unstable, after those that it reads from Storage."},
  client: {name: "client", type: "KvService", about: "is a program that uses the etcd API. KvService and the other services take its requests."},
  network: {name: "network", type: "TcpNetwork", about: "connects this member to each other one. The table counts messages a second, out and in."},
  machine: {name: "state machine", type: "Applier", about: "holds the keys and values. All members apply the same commands in the same order."},
  Propose: {name: "Propose", type: "RaftNode.propose", about: "offers a command for the log, and waits for its result."},
  receive: {name: "Step", type: "Node.step", about: "passes a message of another member to Node."},
  Ready: {name: "Ready", type: "Ready", about: "is all that raft wants done: entries to save, messages to send, committed entries to apply. Heartbeats alone are not shown."},
  WAL: {name: "WAL", type: "Wal", about: "is the log on disk. A member acknowledges an entry only after its fsync."},
  Storage: {name: "Storage", type: "GroupStorage", about: "has the stable entries. raftNode writes it after the WAL; raft only reads it."},
  Advance: {name: "Advance", type: "LocalEvent", about: "tells raft that work is done. Saving and applying run side by side here, and each has its own event: StorageAppended and StorageApplied."},
  propc: {name: "propc", type: "Mailbox.proposals", about: "queues the proposals of this member. They also wait here while there is no leader."},
  recvc: {name: "recvc", type: "Mailbox.messages", about: "queues the messages of other members."},
  readyc: {name: "readyc", type: "ReadyHandler", about: "hands each Ready to raftNode. Here it is a call on Node's loop, so at most one waits."},
  advancec: {name: "advancec", type: "Mailbox.requests", about: "queues the reports that entries are stable or applied."},
  Step: {name: "Step", type: "Raft.step", about: "takes one message or proposal, and changes the state by the rules of Raft."},
  append: {name: "append", type: "RaftLog.append", about: "puts entries at the end of the log. On a follower, they replace entries that contradict the leader's."},
  unstable: {name: "unstable", type: "Unstable", about: "has the newest entries, until raftNode reports that they are on the disk."},
};

/**
 * A way through the picture is a list of parts, with an arrow from each to the next. Several ways are separated by "|".
 * @type {Record<string, {name: string, way: string, about: string}>}
 */
export const flows = {
  request: {name: "Request", way: "client Propose propc Step append unstable",
    about: "A client's command passes Propose and propc to Step. The leader appends it to unstable; a follower sends it on to the leader."},
  sending: {name: "Sending", way: "raft readyc Ready network",
    about: "raft puts its messages into a Ready. raftNode takes the Ready from readyc, and gives the messages to the network."},
  receiving: {name: "Receiving", way: "network receive recvc Step append unstable | raftLog",
    about: "A message of another member passes Step and recvc to raft. Entries go into raftLog; acknowledgements move its commit index."},
  applying: {name: "Applying", way: "raft readyc Ready WAL Storage Advance | Ready machine Advance advancec raftLog | machine client",
    about: "raftNode saves a Ready's entries to WAL and Storage, and gives its committed entries to the state machine. Advance reports both to raft."},
};

/**
 * The parts on `way`, and its arrows as "from to".
 * @param {string} way
 */
export function along(way) {
  const ways = way.split("|").map(one => one.trim().split(" "));
  return new Set([...ways.flat(), ...ways.flatMap(one => one.slice(1).map((to, at) => `${one[at]} ${to}`))]);
}
