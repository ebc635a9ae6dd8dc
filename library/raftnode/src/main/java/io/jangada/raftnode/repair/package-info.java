// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Detects that a member has lost data, keeps it from voting, and repairs it without an operator.
 *
 * <h2>The problem</h2>
 * Raft is safe only if a voter remembers its <em>promises</em>: its term, its vote, and the entries that it acknowledged (Raft
 * thesis 3.6, 3.8). A disk that is wiped, corrupt or restored from a copy breaks that assumption. Take the voters A, B and C:
 * <ol>
 * <li>The leader A sends entry 80. B stores it, so A commits it and responds to the client. C has not received it yet.
 * <li>B restarts with an empty disk, and A crashes.
 * <li>C campaigns. With its old log, B would refuse, because C's log is behind. With an empty log, B would grant the vote.
 * <li>C would lead without entry 80, and overwrite an acknowledged write.
 * </ol>
 * Likewise, B could vote twice in one term and elect two leaders, or confirm the reads of a deposed leader.
 *
 * <p><b>The rule:</b> a member that has lost data does not vote, campaign or count toward a quorum until the other voters have
 * re-admitted it through the log. In the example, the group has no leader until A returns, and entry 80 survives.
 *
 * <h2>Detecting the loss</h2>
 * The log finds corruption by its checksums. That counts as a loss, because the corrupt part may hold promises. But an empty disk
 * looks like a new member, and an older copy looks like a member that was down for a while. Only the peers can tell the
 * difference, so a member asks them after <em>every</em> start:
 * <ol>
 * <li>At each start, the member stores a new <em>run</em> in its data directory: a start counter and a random number.
 * <li>It reports that run to its peers, and does not vote yet. A peer responds with the run that it has recorded for the member,
 *     and with the highest term and index that it knows the member had ({@link PromiseLedger}).
 * <li>If the directory does not contain that run, or its log is behind that term and index, the member has lost data
 *     ({@link LossCheck}). It records the loss on disk, so that a restart cannot hide it.
 * <li>Otherwise the peer records the new run durably, and its response counts. The member starts to vote once a majority of the
 *     voters, itself included, has responded, and the rest have responded too or had another 300 ms ({@link VotingRight}).
 * </ol>
 * One peer's evidence is enough, even if it arrives later. The exception is a peer that has lost data itself: it may be running
 * on the wrong directory, so the run that it remembers proves nothing ({@link Witnesses}). A member exchanges votes only with peers
 * that have responded, because the majority may have consisted of former members. All groups of a process share one disk, so a
 * loss applies to all of them, and to groups that start there later ({@link LossScope}).
 *
 * <p>A majority is not enough for an empty directory, because two of them would vouch for each other. So a new directory first needs a
 * response from each voter ({@link Admission}). Two more signs of a loss need no peer: the member's volumes have different markers
 * ({@link Volumes}), or its log does not continue its state ({@code StartCheck}). The right files cure both, until a repair begins.
 *
 * <h2>The repair</h2>
 * The group treats B's old log and B's new log as two different servers, and replaces one with the other by two ordinary
 * membership changes. B keeps its member ID.
 * <ol>
 * <li>B reports its loss with a random <em>token</em>, which identifies this one loss. The leader ignores B's acknowledgements.
 *     B drops Raft messages and changes none of its data, because that data may be the last copy ({@link RepairStep}).
 * <li>The leader proposes to demote B to a learner, in an entry that carries the token ({@link Rejoin}). A and C commit that
 *     entry without B, say at index 90. This is why the repair is safe: the group has now moved on with a quorum of intact
 *     members, and no longer depends on anything that B promised before.
 * <li>The demotion also <em>binds</em> B to its new log. Its index, 90, becomes the ID of that log, and only a log with this ID
 *     counts for B. If the old disk or the old process comes back, it reports a lower ID, and the peers that have the demotion
 *     ignore its votes and acknowledgements ({@link PeerLog}).
 * <li>B learns of the committed demotion from a peer's response. It sets its old data aside, and empties its log ({@code DataReplacement}).
 *     It continues nothing, because its entries may stem from another history with the same terms.
 * <li>The leader sends B a snapshot, as to a new learner. When B has the demotion with its own token, it stores 90 as the ID of its
 *     log, deletes its record of the loss, and reports that ID.
 * <li>Once B has caught up, the leader promotes it, and B votes again. A member that was a learner before stays a learner.
 * </ol>
 * The binding is replicated, so a new leader continues the repair where the old one stopped.
 *
 * <p>A member stores the commit index together with its entries. So if it has stored a promotion, it knows even after a restart
 * that the demotion is committed. Vote responses carry the commit index too, or a candidate that has missed a change would keep
 * asking the wrong voters.
 *
 * <h2>Limits and models</h2>
 * Detection needs a reachable peer that remembers more than the disk does, and a repair needs a quorum without the member. If too
 * many voters have lost data, the group halts ({@code StuckElection}). A member of another history keeps its data,
 * and is not repaired ({@link OtherHistories}). docs/internals/recovery.md lists all limits, and ADRs 5 and 43 have the alternatives.
 * {@code LogStart} explains when a member with an empty disk may bootstrap a new group.
 *
 * <p>In docs/spec, Recovery.tla models the detection, Binding.tla and BindingLiveness.tla the repair, and Promotion.tla the
 * catch-up. Directories.tla models new directories, history IDs and the data that a repair replaces, and Volumes.tla the markers.
 * OlderPeers.tla models peers that are too old. The classes name the other models. A model lists its rules, and the model checker
 * finds a failure without any one of them.
 */
@NullMarked
package io.jangada.raftnode.repair;

import org.jspecify.annotations.NullMarked;
