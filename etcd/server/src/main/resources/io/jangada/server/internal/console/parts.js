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
  raftNode: {name: "raftNode", type: "RaftNode", holds: true, about: "performs the I/O for raft: it persists entries, sends messages and applies commands, in a safe order."},
  Node: {name: "Node", type: "Node", holds: true, about: "makes raft thread-safe by queuing all input. A single non-blocking event loop drains the queues."},
  raft: {name: "raft", type: "Raft", holds: true, about: "is the deterministic protocol core. It elects the leader and commits entries, without any disk or network I/O."},
  raftLog: {name: "raftLog", type: "RaftLog", holds: true, about: "is raft's view of the log: the entries in Storage, followed by the entries in unstable."},
  client: {name: "client", type: "KvService", about: "is a program that uses the etcd API. KvService and the other services handle its requests."},
  network: {name: "network", type: "TcpNetwork", about: "connects this member to its peers. The table shows the messages sent and received per second."},
  machine: {name: "state machine", type: "Applier", about: "holds the keys and values. All members apply the same commands in the same order."},
  Propose: {name: "Propose", type: "RaftNode.propose", about: "submits a command to the log and waits for its result."},
  receive: {name: "Step", type: "Node.step", about: "passes a peer's message to Node."},
  Ready: {name: "Ready", type: "Ready", about: "is a batch of work from raft: entries to persist, messages to send and committed entries to apply. Heartbeat-only batches are hidden."},
  WAL: {name: "WAL", type: "Wal", about: "is the write-ahead log on disk. A member acknowledges an entry only after it has fsynced the entry."},
  Storage: {name: "Storage", type: "GroupStorage", about: "holds the stable entries. raftNode adds entries to Storage after it has written them to the WAL; raft only reads them."},
  Advance: {name: "Advance", type: "LocalEvent", about: "notifies raft of completed work. Jangada persists and applies concurrently, so each has its own event: StorageAppended and StorageApplied."},
  propc: {name: "propc", type: "Mailbox.proposals", about: "queues this member's proposals. Proposals also wait here while there is no leader."},
  recvc: {name: "recvc", type: "Mailbox.messages", about: "queues incoming messages from peers."},
  readyc: {name: "readyc", type: "ReadyHandler", about: "hands each Ready to raftNode. In Jangada it is a method call on Node's loop, so at most one Ready is pending."},
  advancec: {name: "advancec", type: "Mailbox.requests", about: "queues the notifications that entries are stable or applied."},
  Step: {name: "Step", type: "Raft.step", about: "processes one message or proposal according to the Raft protocol."},
  append: {name: "append", type: "RaftLog.append", about: "adds entries to the log. A follower first truncates any entries that conflict with the leader's."},
  unstable: {name: "unstable", type: "Unstable", about: "holds the newest entries until raftNode reports that they are durable."},
};

/**
 * A way through the picture is a list of parts, with an arrow from each to the next. Several ways are separated by "|".
 * @type {Record<string, {name: string, way: string, about: string}>}
 */
export const flows = {
  request: {name: "Request", way: "client Propose propc Step append unstable",
    about: "A client's command passes through Propose and propc to Step. The leader appends it to the unstable log; a follower forwards it to the leader."},
  sending: {name: "Sending", way: "raft readyc Ready network",
    about: "raft puts its messages into a Ready. raftNode takes the Ready from readyc and sends the messages over the network."},
  receiving: {name: "Receiving", way: "network receive recvc Step append unstable | raftLog",
    about: "A peer's message reaches raft through Step and the recvc queue. Entries go into raftLog; acknowledgements advance the commit index."},
  applying: {name: "Applying", way: "raft readyc Ready WAL Storage Advance | Ready machine Advance advancec raftLog | machine client",
    about: "raftNode writes a Ready's entries to the WAL and Storage, and passes the committed entries to the state machine. Advance then tells raft that the entries are stable or applied."},
};

/**
 * The parts on `way`, and its arrows as "from to".
 * @param {string} way
 */
export function along(way) {
  const ways = way.split("|").map(one => one.trim().split(" "));
  return new Set([...ways.flat(), ...ways.flatMap(one => one.slice(1).map((to, at) => `${one[at]} ${to}`))]);
}
