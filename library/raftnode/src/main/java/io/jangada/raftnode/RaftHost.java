// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.host.Deferred;
import io.jangada.raftnode.host.HostOpening;
import io.jangada.raftnode.host.OpenHost;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the groups of a process. They share its log, snapshot files, network and loops. One force
 * of the log serves every group that waits. Thread-safe.
 *
 * <p>Open a host on a directory, {@linkplain #start start} a group with its {@link Member}s, and propose
 * commands to the {@link RaftNode}.
 */
public final class RaftHost implements AutoCloseable {
    /** The longest question to another member, and the longest answer. */
    public static final int QUESTION_BYTES_MAX = PeerMessage.Question.BODY_BYTES_MAX;

    private final HostOpening opening;

    RaftHost(HostOpening opening) {
        this.opening = opening;
    }

    /**
     * A host of the member {@code memberId}, which keeps its log in {@code directory/wal} and its
     * snapshots in {@code directory/snap}.
     *
     * @param clusterId the same on all members; the host refuses peers of another cluster
     * @param memberId never 0
     */
    public static RaftHostBuilder builder(long clusterId, long memberId, Path directory) {
        return new RaftHostBuilder(clusterId, memberId, directory);
    }

    /**
     * Opens a {@linkplain RaftHostBuilder#prepare prepared} host, and starts the groups that wait for it. Blocks. If a step fails, the
     * host is closed. Does nothing if the host is open.
     *
     * @throws IOException as {@link RaftHostBuilder#open} and {@link #start} do
     * @throws IllegalArgumentException as {@link #start} does
     * @throws IllegalStateException if the host is closed
     */
    public void open() throws IOException {
        opening.open();
    }

    /**
     * Starts a group: recovers it from the disk, or begins or joins it. Blocks while it reads the disk. On a host that is only
     * {@linkplain RaftHostBuilder#prepare prepared}, this method returns at once, and {@link #open} starts the group.
     *
     * <p>On a host with other groups, a new group of several members becomes durable shortly after this call, and before the member
     * votes or acknowledges anything. So a loop of starts shares its forces. After a crash in between, start the group as new again. To
     * wait until the group is durable, {@linkplain #create(GroupConfig, int) create} it first.
     *
     * <p>You can start a group again after it has stopped or failed, and after a failed start. Give it a new state machine, as after a
     * restart of the process. The call waits up to 10 s for the last call of the old state machine.
     *
     * @throws IOException if the disk fails, or its files do not fit together
     * @throws IllegalArgumentException if the group runs, or does not have this member, or a
     *     proposal that it allows would not fit into a record of the log
     * @throws IllegalStateException if the host is closed, now or meanwhile
     */
    public <R> RaftNode<R> start(GroupConfig config, StateMachine<R> machine) throws IOException {
        return new RaftNode<>(opening.start(requireNonNull(config, "config"),
                requireNonNull(machine, "machine")));
    }

    /**
     * Begins a new group with the state in an {@linkplain RaftNode#export export}, and starts it. This member is its only voter: start the
     * others with {@link GroupStart#JOIN}, and {@linkplain Membership#addVoter add} them. After a restart, call {@link #start} as usual.
     * Blocks while it applies the export, on the caller's thread.
     *
     * <p>This host must have another cluster ID than the export's, and therefore a directory of its own. The network then keeps the old
     * members out, should they return.
     *
     * <p>After a crash or a failure, open the host again and repeat the call. The group has either not begun, or has begun with the whole
     * state; then the call says so.
     *
     * @param export the file, on the host's {@linkplain RaftHostBuilder#disk disk}
     * @param config has this member alone. The group may have the old number or another one
     * @param machine of the kind that made the export. It must have no data, unless an interrupted attempt has left that data. A
     *     {@link DirectoryState} says so with {@link DirectoryState#hasData}
     * @throws IOException if the disk fails, or the file is no intact export
     * @throws IllegalArgumentException if the export has this host's cluster ID, if {@code config} has other members, if the group has
     *     begun on this host or has other snapshots there, if {@code machine} has data, and as {@link #start} does
     * @throws IllegalStateException if the host is closed, now or meanwhile
     */
    public <R> RaftNode<R> startFrom(Path export, GroupConfig config, StateMachine<R> machine)
            throws IOException {
        return new RaftNode<>(
                Deferred.of(opening.host().get().lifeCycle().startFrom(export, config, machine)));
    }

    /**
     * Lets this member go on alone with a group that has lost its majority, while the host's other groups run. <b>The group loses the writes
     * that {@code plan} names.</b> {@linkplain #stop Stop} the group before this call, and {@link #start} it afterwards with a new state
     * machine on the same storage. Then {@linkplain Membership#addVoter add} other members. Blocks until the decision is durable.
     *
     * <p>Each old member stops with a {@link SupersededException} as soon as it reaches a host that has heard of the recovery. Until then, a
     * majority of old members can still acknowledge writes, which are lost too. Two recoveries that did not know of each other stop both groups.
     *
     * @param plan from {@link RaftNode#planRecovery} on this host
     * @throws IllegalArgumentException if the group runs, or has changed or started again since the plan
     * @throws IllegalStateException if the host is closed
     * @throws IOException if the disk fails or is full
     */
    public void recover(RecoveryPlan plan) throws IOException {
        opening.host().get().lifeCycle().recover(plan.plan());
    }

    /** The node of {@code group}, if it has started since the host opened. It may have stopped. Empty until a prepared host opens. Any thread. */
    public Optional<RaftNode<?>> node(long group) {
        return opening.host().peek().flatMap(host -> host.node(group))
                .map(node -> new RaftNode<>(Deferred.of(node)));
    }

    /** The numbers of the groups that have a {@link #node}, in their order. Any thread. */
    public List<Long> startedGroups() {
        return opening.host().peek().map(OpenHost::nodes).orElse(List.of()).stream()
                .map(node -> node.group().id()).sorted().toList();
    }

    /**
     * The groups that run here, have a log here, or that this member is still joining, in the order of their numbers.
     * A group whose damaged log an earlier release has dropped is listed too. Blocks while it reads the disk.
     *
     * @throws java.io.UncheckedIOException if the disk fails
     * @throws IllegalStateException if the host is closed
     */
    public List<HostedGroup> groups() {
        return opening.host().get().lifeCycle().list().stream()
                .map(one -> new HostedGroup(one.group(), one.generation(), one.members(),
                        one.isRunning()))
                .toList();
    }

    /**
     * Tells this host that {@code group} has never run. Call it on each founder when you decide to create the group, before
     * {@link #create(GroupConfig, int) create} or {@link #start}. <b>Never call it as a part of each start of the program:</b> after the
     * loss of a disk, the member could then vote with an empty log, and the group could lose acknowledged writes.
     *
     * <p>On a new directory, a member votes only after each voter has answered it once, and reports {@link GroupProblem#FOUNDER_MISSING}
     * meanwhile. After this call a majority is enough, so the group can begin while a founder is down.
     *
     * <p>A host that has ever lost its disk or its log cannot tell a new group from a lost one. Without this call, its member reports
     * {@link GroupProblem#LOST_DATA}, and votes only after a leader has repaired it. If the other founders are no majority, the group waits:
     * stop it, make this call, and start it again, or run {@code jangada groups declare-new}.
     * The child of a {@linkplain #create(GroupConfig, int, StateWriter) split} needs no call.
     *
     * <p>After {@link #destroy}, the call is about the next generation. It deletes nothing, and may block. Repeat it if the host restarts
     * before the group has a log. If a peer remembers that this member has voted in the group, the member waits for its repair nevertheless.
     *
     * @return false if nothing has changed, because this host's disk shows that the group has run, and no founder is missing
     * @throws IllegalArgumentException if the group runs
     * @throws IllegalStateException if the host is closed
     * @throws IOException if the disk fails, or the group is still busy after 10 s: see {@link #stop}
     */
    public boolean declareNew(long group) throws IOException {
        return opening.host().get().lifeCycle().declareNew(group);
    }

    /**
     * Stores a new, empty group of the given generation, for {@link #start}. You need this call only to use a number again on hosts of
     * which not all have {@linkplain #destroy destroyed} the generation before. With {@link GroupStart#JOIN}, the member ignores all earlier
     * generations. Otherwise like {@link #create(GroupConfig, int, StateWriter)}.
     */
    public boolean create(GroupConfig config, int generation) throws IOException {
        return opening.host().get().lifeCycle().create(requireNonNull(config, "config"), generation,
                null);
    }

    /**
     * Stores a new group that begins with {@code state}; {@link #start} then restores that state, if the state machine has no data. Each
     * member either makes this call with the same members, generation and state, or only starts the group with {@link GroupStart#JOIN} and
     * gets the state from the leader.
     *
     * <p>Blocks until the group is durable. You can repeat the call after a crash or a failure; the host moves the files of the first
     * attempt to {@code snap/set-aside}. To split a shard, call it while the
     * parent's state machine applies the command, on that thread. No earlier command may have created the same group. For a group that
     * is no split, see {@link #declareNew}.
     *
     * @param config has the number, the first voters, and {@link GroupStart#NEW}
     * @param generation 0 for a number that is new, otherwise higher than all its earlier generations; at most 20,000
     * @param state runs at most once, on the calling thread. If it is a {@link StateSnapshot}, the caller closes it afterwards
     * @return false if nothing was stored, because this host has or had this generation or a later one, or is joining the group
     * @throws IOException if the disk or {@code state} fails
     * @throws IllegalArgumentException if this host still has an earlier generation, and as {@link #start} does for {@code config}
     * @throws IllegalStateException if the host is closed
     */
    public boolean create(GroupConfig config, int generation, StateWriter state)
            throws IOException {
        return opening.host().get().lifeCycle().create(requireNonNull(config, "config"), generation,
                requireNonNull(state, "state"));
    }

    /**
     * Stops a group by its number: see {@link RaftNode#stop}. Does nothing if the group is not started. Any thread.
     *
     * <p>The future completes when the last call of the state machine is over, and no snapshot of it is being written. You may then close
     * its storage. So the state machine itself, and stages on its thread, must not wait for this future.
     */
    public CompletableFuture<Void> stop(long group) {
        return opening.host().get().lifeCycle().stop(group);
    }

    /**
     * Deletes the log entries, snapshots and addresses of a stopped group on this host. Only a tombstone with the term and the vote stays.
     * Delete the state machine's own storage afterwards. Blocks until the change is durable. After a crash, the group is either whole or
     * destroyed. In the second case, the host moves any remaining snapshots to {@code snap/set-aside}. Idempotent.
     *
     * <p>A later start with {@link GroupStart#NEW} begins the next generation: an empty group that ignores the old one's members and
     * messages. With {@link GroupStart#JOIN}, this member returns to the group that the others run, and votes once they have repaired it.
     * That also undoes a start with {@code NEW} that only this member has made. After a {@linkplain #recover recovery}, {@code NEW} joins too,
     * and only {@link #create(GroupConfig, int)} begins the next generation.
     *
     * <p>If the member has seen no election, {@code NEW} with the same founders repeats the creation instead. If it has only waited to
     * join, this call cancels the join. While the other founders run an earlier generation, the member waits for them, and reports
     * {@link GroupProblem#OUTNUMBERED}. If they have begun a later one, the group stops with an {@link AlreadyBegunException}.
     *
     * @throws IllegalArgumentException if the group runs
     * @throws IllegalStateException if the host is closed
     * @throws IOException if the disk fails or is full, or the group is still busy after 10 s: see {@link #stop}
     */
    public void destroy(long group) throws IOException {
        opening.host().get().lifeCycle().destroy(group);
    }

    /**
     * Frees the log entries and snapshots of a stopped group. Call it after this member was removed from the group: until then, the
     * host keeps them, and rewrites the entries from time to time. The member's term and vote stay. Blocks until the change is durable.
     *
     * <p>You can start the group here again, with {@link GroupStart#JOIN} and an empty state machine. The other members then repair this
     * one, if it is still a member or is added again. If all members have discarded the group, a start with {@link GroupStart#NEW}
     * stops after 10 s with the reason; {@link #destroy} it to use its number again.
     *
     * @throws IllegalArgumentException if the group runs
     * @throws IllegalStateException if the host is closed
     * @throws IOException if the disk fails or is full
     */
    public void discard(long group) throws IOException {
        opening.host().get().lifeCycle().discard(group);
    }

    /** For {@code ApiAccess}. */
    OpenHost running() {
        return opening.host().get();
    }

    /** The ID of this member's cluster. */
    public long clusterId() {
        return opening.clusterId();
    }

    /** This member's id. */
    public long memberId() {
        return opening.memberId();
    }

    /**
     * The lowest {@linkplain RaftHostBuilder#version version} of the program among the voters and learners of {@code group}. Do not
     * propose commands of a higher version yet. A member counts as version 1 until this host has heard from it. The result goes down if
     * a member returns to an older program, but never below the version of a command that this member has applied. Any thread.
     *
     * @throws IllegalArgumentException if the group is not started
     */
    public int lowestVersion(long group) {
        return opening.host().get().lowestVersion(group);
    }

    /**
     * The {@linkplain RaftHostBuilder#version version} of the program of {@code member}; 0 until this host has heard from
     * that member. Any thread.
     */
    public int version(long member) {
        return opening.host().get().version(member);
    }

    /**
     * Asks the application of another member, over the connection between the two. For questions that only that member can answer, such
     * as the leader; to tell all members something, propose a command. A member of an older version does not answer. Any thread.
     *
     * @param question at most {@link #QUESTION_BYTES_MAX}
     * @param patience how long to wait for the answer
     * @return completed, never exceptionally, by a loop that must not be blocked
     * @throws IllegalArgumentException if the question is longer
     */
    public CompletableFuture<AskResult> ask(long member, Bytes question, Duration patience) {
        return opening.host().get().questions().ask(member, question, patience);
    }

    /** Lets {@code answerer} answer the {@linkplain #ask questions} of other members. Until this call, they get no answer. */
    public void answerWith(Answerer answerer) {
        opening.host().whenSet(host -> host.questions().answerWith(answerer));
    }

    /** The network, for adding and removing peers. */
    public Network network() {
        return opening.host().get().network();
    }

    /** Where the host's own TCP network listens; empty if another network was plugged in. */
    public List<HostPort> boundAddresses() {
        return opening.host().get().boundAddresses();
    }

    /**
     * Counts this host's groups by their state. It looks at each group, but wakes none. All counts are 0 until a prepared host opens.
     * Any thread.
     */
    public HostStatus status() {
        return new HostStatus(opening.host().peek().map(OpenHost::nodes).orElse(List.of()));
    }

    /** How often the log was forced since the start: a figure for metrics. */
    public long forces() {
        return opening.host().get().writer().forces();
    }

    /** As {@link #close}, without waiting. The future completes after the last call of a state machine, however long that takes. */
    public CompletableFuture<Void> closeAsync() {
        return opening.end().map(OpenHost::closeAsync)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * Stops all groups, and closes the files and the network. First, for at most 1 s, it hands over the groups that this member leads.
     * With more than 256 such groups, that may take 3 s. If followers were forwarding proposals, it passes on late ones for another 0.4 s,
     * or for longer if they keep arriving during a transfer, or a follower does not respond after it.
     * Both steps together take at most 3.5 s.
     * It waits for a batch that a state machine is applying, and returns after at most 5 s. Idempotent.
     *
     * <p>On one of the host's own loops, this method does not wait, since closing needs that loop. Observers, state machines and the
     * stages of a future run there.
     */
    @Override
    public void close() {
        opening.end().ifPresent(OpenHost::close);
    }
}
