// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.host.ApiAccess;
import io.jangada.raftnode.host.RunningNode;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.state.Laziness;
import io.jangada.raftnode.status.internal.Declaration;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogListener;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The way by which the server and the client reach what the API of a group does not show. Not for applications. Thread-safe; never
 * blocks.
 */
public final class GroupInternals {
    private final RunningNode<?> node;

    private GroupInternals(RunningNode<?> node) {
        this.node = node;
    }

    /** The internals of {@code node}. This opens a host that is only prepared, as most methods of the node do. */
    public static GroupInternals of(RaftNode<?> node) {
        return new GroupInternals(ApiAccess.get().node().apply(node));
    }

    /** Lets the host tie the {@code directories} of a persistent state to its own. Each start must name the same directories. */
    public static void tieStateDirectories(RaftHostBuilder host, List<Path> directories) {
        ApiAccess.get().stateDirectories().accept(host, directories);
    }

    /** The sessions of {@code node} for clients in other processes. */
    @SuppressWarnings("unchecked") // A node and its running node have the same results.
    public static <R> RemoteSessions<R> sessions(RaftNode<R> node) {
        return new RemoteSessions<>((RunningNode<R>) of(node).node);
    }

    /** Checks with all known hosts whether {@code group} may be new. {@code host} need not have it. The future fails with a refusal. */
    public static CompletableFuture<Declaration> planDeclaration(RaftHost host, long group) {
        return ApiAccess.get().host().apply(host).newGroups().plan(group);
    }

    /** Repeats that check, and lets the waiting founders vote if the plan still has {@code planId}. */
    public static CompletableFuture<Declaration> declareNew(RaftHost host, long group,
            String planId) {
        return ApiAccess.get().host().apply(host).newGroups().declare(group, planId);
    }

    /** Names the generation of a member's log. Logs with different names do not belong to the same history. */
    public static String generationName(GroupDetails member) {
        return Generations.describe(Generations.range(member.status().last().term()));
    }

    /** Names the commands that a lazy member may apply late, if another member has proposed them: see {@link Laziness}. */
    public void mayApplyLate(Predicate<Bytes> command) {
        node.group().laziness().mayWait(command);
    }

    /** Says whether nobody reads this member's state. The member is not lazy at first. One thread at a time. */
    public void lazy(boolean now) {
        node.lazy(now);
    }

    /**
     * Says whether the state machine's storage holds its writes back on purpose. That time does not count towards the timeouts of
     * proposals and linearizable reads, so the caller must limit it. A leader still hands over if one call takes too long.
     */
    public void throttled(boolean now) {
        node.group().throttled(now);
    }

    /** See {@link #throttled}. */
    public boolean isThrottled() {
        return node.group().isThrottled();
    }

    /** Lets {@code listener} follow the log until the group stops. */
    public void addLogListener(LogListener listener) {
        node.addLogListener(listener);
    }

    /**
     * Gets the leader's commit index, once a quorum has confirmed that leader after this call (Raft thesis 6.4). Unlike a read, it does not
     * wait for the state machine. Any thread may complete the future.
     */
    public CompletableFuture<ReadResult> confirmLeader() {
        return node.reads().confirmLeader();
    }

    /** Replaces the addresses of {@code members}, for a state machine that keeps them and is up to date. */
    public void updateAddresses(List<Member> members) {
        node.host().knownPeers().learn(members, AddressBook.Age.NEWEST);
    }

    /**
     * Gives the leadership to the member that the library picks. Completes when the attempt is over, whether or not it has succeeded. The
     * result is false if this member still leads, and no other member could.
     */
    public CompletableFuture<Boolean> handOver() {
        return node.leadership().handOver().request();
    }

    /** While this member leads, it promotes each learner among {@code voters} that has caught up. Replaces the earlier set. */
    public void intendVoters(Set<Long> voters) {
        node.membership().intendVoters(Set.copyOf(voters));
    }

    /** Like {@code Membership.remove} on the leader, but the caller is responsible for the quorum. */
    public CompletableFuture<ChangeResult> removeUnchecked(long id) {
        return node.membership().removeUnchecked(id);
    }

    /**
     * The group's current internal state, even if it has stopped. The node loop completes the
     * future. Unless the host is tracing, the result has no Readys, messages or elections.
     */
    public CompletableFuture<Inside> inside() {
        return node.inside();
    }

    /** What an operator may need to know about this member now. */
    public List<MemberFact> facts() {
        return node.problems().facts();
    }

    /** The {@link #facts} of one {@code type}. */
    public <F extends MemberFact> Stream<F> facts(Class<F> type) {
        return facts().stream().filter(type::isInstance).map(type::cast);
    }

    /** The duration of the log's current force so far; 0 if there is none. */
    public long forcingNanos() {
        return node.host().writer().forcingNanos();
    }

    /** Whether the group has removed this member, as far as it has heard. The answer stays after a stop. */
    public boolean isRemoved() {
        return node.group().status().isRemoved();
    }

    /**
     * Promises that the cluster has only this group, and never adds a removed ID again. The host then refuses the connections of removed
     * members, and takes a peer's refusal as proof of its own removal.
     */
    public void makeRemovalsFinal() {
        node.host().knownPeers().makeRemovalsFinal();
    }

    /** The random ID of the directory that has the log. It is the same at each start, unless the directory turns out to be an older copy. */
    public int directoryId() {
        return node.host().run().directoryId();
    }

    /** Keeps the advice to call {@code declareNew} out of the log. The caller then logs the missing founders itself. */
    public void omitDeclareNewAdvice() {
        node.group().omitDeclareNewAdvice();
    }

    /** Lets a new directory vote without the answers of the missing founders. Unlike {@code declareNew}, it ends no loss. */
    public void waiveMissingFounders() {
        node.inbox().post(node.reported().votingRight()::waiveAdmission);
    }

    /** Whether this member has a loss, so that its state proves nothing. This ends before its promotion. */
    public boolean hasLoss() {
        return node.reported().votingRight().hasLoss();
    }

    /** The committed ID of this member's history; 0 if it has none. */
    public long history() {
        HistoryId id = node.reported().history();
        return id.isCommitted() ? id.number() : 0;
    }
}
