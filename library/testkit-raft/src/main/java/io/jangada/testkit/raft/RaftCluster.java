// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A group of members that run your state machine, for tests. It has real {@link RaftNode}s and
 * logs, with disks and a network in memory, all in the caller's thread. A command has at most 256
 * KiB. Time is virtual and only advances during the calls below, so a test never really waits. The
 * same seed and the same calls give the same run. For one thread.
 *
 * <p>The cluster compares its members while time passes, by the bytes of their snapshots. If two
 * states differ after the same entry, the waiting call or {@link #close} throws an {@link AssertionError}. The same holds
 * for a {@link io.jangada.raftnode.DirectoryState} that could not restart: see {@link #stopCheckingSaves}.
 *
 * @param <R> the result of a command
 * @param <S> the state that tests examine
 */
public final class RaftCluster<R, S> implements AutoCloseable {
    private static final long FIRST_GROUP = 1;
    private static final Duration WAIT_MAX = VirtualHosts.WAIT_MAX;

    private final VirtualHosts hosts;
    private final VirtualGroup<R, S> group;

    private RaftCluster(VirtualHosts hosts, VirtualGroup<R, S> group) {
        this.hosts = hosts;
        this.group = group;
        hosts.add(group);
    }

    /**
     * Starts members 1 to {@code count} with the default options.
     *
     * @param count 1 to 7
     * @param seed decides the order of concurrent events, and which unforced writes survive a
     *     crash
     * @param states creates an empty state for each start of a member
     * @param machines creates the state machine for a state: {@code MemoryStateMachine::new}
     *     for a {@link io.jangada.raftnode.MemoryState}, {@code Function.identity()} if the state
     *     itself is the state machine
     * @throws IllegalArgumentException if {@code count} is out of bounds
     */
    public static <R, S> RaftCluster<R, S> start(int count, long seed, Supplier<S> states,
            Function<S, StateMachine<R>> machines) {
        return start(count, seed, states, machines, UnaryOperator.identity());
    }

    /**
     * Starts members 1 to {@code count} with {@code options} in addition to the defaults.
     *
     * @throws IllegalArgumentException if {@code count} or an option is out of bounds
     * @see #start(int, long, Supplier, Function)
     */
    public static <R, S> RaftCluster<R, S> start(int count, long seed, Supplier<S> states,
            Function<S, StateMachine<R>> machines, UnaryOperator<GroupConfig.Builder> options) {
        return startEach(count, seed, _ -> states.get(), machines, options);
    }

    /** Like {@link #start(int, long, Supplier, Function)}, but {@code states} gets the ID of the member that starts, as for its own storage. */
    public static <R, S> RaftCluster<R, S> startEach(int count, long seed, LongFunction<S> states,
            Function<S, StateMachine<R>> machines) {
        return startEach(count, seed, states, machines, UnaryOperator.identity());
    }

    /** Like {@link #startEach(int, long, LongFunction, Function)}, with {@code options} in addition to the defaults. */
    public static <R, S> RaftCluster<R, S> startEach(int count, long seed, LongFunction<S> states,
            Function<S, StateMachine<R>> machines, UnaryOperator<GroupConfig.Builder> options) {
        VirtualHosts hosts = new VirtualHosts(count, seed);
        RaftCluster<R, S> cluster = new RaftCluster<>(hosts,
                new VirtualGroup<>(FIRST_GROUP, states, machines, options));
        hosts.founders.forEach(member -> hosts.join(member.id()));
        return cluster;
    }

    /**
     * Starts another group on the same hosts, with the same initial members. The result has the nodes, the states and the leader of that
     * group. All groups share the time, the faults and {@link #close}.
     *
     * @param number the first group has the number 1
     * @throws IllegalArgumentException if the cluster has this number
     */
    public <Q, T> RaftCluster<Q, T> addGroup(long number, LongFunction<T> states,
            Function<T, StateMachine<Q>> machines) {
        return addGroup(number, states, machines, UnaryOperator.identity());
    }

    /** Like {@link #addGroup(long, LongFunction, Function)}, with {@code options} in addition to the defaults. */
    public <Q, T> RaftCluster<Q, T> addGroup(long number, LongFunction<T> states,
            Function<T, StateMachine<Q>> machines, UnaryOperator<GroupConfig.Builder> options) {
        return new RaftCluster<>(hosts, new VirtualGroup<>(number, states, machines, options));
    }

    /**
     * The node of a running member. Pass the futures of its calls to
     * {@link #await(CompletableFuture)}.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public RaftNode<R> node(long member) {
        return group.running(member).node();
    }

    /**
     * The current state of a running member.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public S state(long member) {
        return group.running(member).state();
    }

    /**
     * The leader that is connected to a majority. Advances the time until there is one.
     *
     * @throws AssertionError if there is none within a minute of virtual time
     */
    public long leader() {
        if (!hosts.runUntil(() -> followed().isPresent(), WAIT_MAX)) {
            throw new AssertionError("no leader has a majority after " + WAIT_MAX
                    + " of virtual time; the running members are "
                    + statuses().map(RaftStatus::memberId).toList());
        }
        return followed().orElseThrow();
    }

    private Optional<Long> followed() {
        return statuses().filter(RaftStatus::isLeader).filter(this::isFollowed)
                .map(RaftStatus::memberId).findFirst();
    }

    private Stream<RaftStatus> statuses() {
        return group.nodes().stream().map(RaftNode::status);
    }

    private boolean isFollowed(RaftStatus leader) {
        Set<Long> followers = statuses()
                .filter(one -> one.term() == leader.term() && one.leader() == leader.memberId())
                .map(RaftStatus::memberId).filter(one -> areConnected(one, leader.memberId()))
                .collect(Collectors.toSet());
        ConfState conf = leader.confState();
        return isMajority(followers, conf.voters())
                && (!conf.isJoint() || isMajority(followers, conf.votersOutgoing()));
    }

    private static boolean isMajority(Set<Long> some, List<Long> voters) {
        return voters.stream().filter(some::contains).count() > voters.size() / 2;
    }

    private boolean areConnected(long one, long other) {
        return one == other || (!hosts.hub.isCut(one, other) && !hosts.hub.isCut(other, one));
    }

    /**
     * Proposes a command to the leader, and advances the time until it has a result.
     *
     * @throws AssertionError if there is no leader within a minute of virtual time
     */
    public ProposalResult<R> propose(Bytes command) {
        return await(node(leader()).propose(command));
    }

    /**
     * Starts another member, which waits until the group adds it. Use
     * {@code node(leader()).membership()} for that, with a {@link Member} without addresses.
     *
     * @param member an ID that this cluster has never used; not 0
     * @throws IllegalArgumentException if it is 0 or was used before
     */
    public void join(long member) {
        hosts.join(member);
    }

    /**
     * Stops {@code member} properly: it transfers its leadership and loses no data.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public void stop(long member) {
        hosts.stop(member);
    }

    /**
     * Simulates a crash of the machine of {@code member}. The process ends, and the seed decides
     * which unforced writes are lost.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public void crash(long member) {
        hosts.crash(member);
    }

    /**
     * Starts a crashed or stopped member with the data on its disk.
     *
     * @throws IllegalArgumentException if it runs, or there is no such member
     */
    public void restart(long member) {
        restart(member, hosts.version(member));
    }

    /**
     * Like {@link #restart(long)}, with another program version, which the member keeps: see
     * {@link #lowestVersion}. Your state machine must implement the differences between the
     * versions itself.
     *
     * @param version at least 1, the initial version of all members
     * @throws IllegalArgumentException if the member runs or does not exist, or {@code version}
     *     is below 1
     */
    public void restart(long member, int version) {
        hosts.launch(member, version);
    }

    /**
     * The lowest program version of all members, as far as {@code member} knows:
     * {@link RaftHost#lowestVersion}.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public int lowestVersion(long member) {
        return hosts.host(member).lowestVersion(group.number());
    }

    /**
     * Disconnects {@code member} from all others, in both directions, until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void isolate(long member) {
        hosts.requireMember(member);
        hosts.hub.isolate(member);
    }

    /**
     * Drops all messages from {@code from} to {@code to}, until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void cut(long from, long to) {
        hosts.requireMember(from);
        hosts.requireMember(to);
        hosts.hub.cut(from, to);
    }

    /** Restores all links. */
    public void heal() {
        hosts.hub.heal();
    }

    /**
     * Fills the disk of {@code member}, until {@link #freeDisk}. The log has already allocated up
     * to 1 MiB, and first uses that.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void fillDisk(long member) {
        hosts.disk(member).capacityBytes(0);
    }

    /**
     * Removes the limit of {@code member}'s disk. This is the initial state.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void freeDisk(long member) {
        hosts.disk(member).capacityBytes(Long.MAX_VALUE);
    }

    /**
     * Makes each force of {@code member}'s log take {@code span}. Zero, the initial value, makes
     * the disk fast again.
     *
     * @throws IllegalArgumentException if there is no such member, or {@code span} is negative
     */
    public void slowDisk(long member, Duration span) {
        hosts.requireMember(member);
        if (span.isNegative()) {
            throw new IllegalArgumentException(
                    "the fsync latency is " + span + ", must not be negative");
        }
        hosts.forceSpans.put(member, span);
    }

    /** Ends the comparisons in this group, for a state machine that writes equal states in different ways. */
    public void stopComparing() {
        group.stopComparing();
    }

    /**
     * Ends the checks of this group's {@link io.jangada.raftnode.DirectoryState}s, for a test that counts their calls. Those checks let each
     * state save a few times. At {@link #close}, they load these saves and apply up to 128 commands again, so close your storage afterwards.
     * They also take further states from your factory, with member IDs from 1,001 on, and fail if no save has succeeded.
     *
     * <p>The checks compare {@code Bytes}, arrays, strings, records and collections by content, up to 32 levels deep. They skip results with
     * over 100,000 elements, and compare other results by {@code toString}. They may miss data that {@code save} omits in these cases:
     * <ul>
     * <li>No replayed command reads the data. The checks replay no queries.
     * <li>The factory returns the same instance, or keeps the data in a static field or a shared directory.
     * <li>Only a command a multiple of 7 turns later reads the data. Without {@link #closeStates}, seven closeable states take turns.
     * <li>The result's {@code equals} ignores the data, or its {@code toString} hides it, as protobuf's {@code ByteString} does. The checks
     *     also ignore hexadecimal digits after an at sign, which may be an identity hash.
     * </ul>
     *
     * <p>The cluster skips the check with further states, and logs a warning, in these cases:
     * <ul>
     * <li>A new state cannot be created or loaded, or fails or differs from other new ones even without a load. Set it up in the factory.
     * <li>The group has one member, so its factory may have only one directory. Start two; or call {@code closeStates}, and leave it running.
     * <li>No member runs at the end, or the last save fails. Leave a member running, or call {@code closeStates}.
     * </ul>
     */
    public void stopCheckingSaves() {
        group.stopCheckingSaves();
    }

    /**
     * From now on, closes each state of this group that is {@link AutoCloseable} once the cluster no longer uses it. That is after a crash or
     * a stop of its member, and at {@link #close}. A new state can then take over its locks. By default, the cluster closes no state.
     */
    public void closeStates() {
        group.closeStates();
    }

    /** Advances the virtual time by {@code span}. */
    public void runFor(Duration span) {
        hosts.runUntil(() -> false, span);
    }

    /**
     * Advances the time until {@code reached} is true.
     *
     * @throws AssertionError if that takes more than a minute of virtual time
     */
    public void await(BooleanSupplier reached) {
        if (!hosts.runUntil(reached, WAIT_MAX)) {
            throw new AssertionError("the awaited condition was not reached within " + WAIT_MAX
                    + " of virtual time");
        }
    }

    /**
     * Advances the time until {@code future} has completed, and returns its result.
     *
     * @throws AssertionError if that takes more than a minute of virtual time
     */
    public <T> T await(CompletableFuture<T> future) {
        await(future::isDone);
        return future.join();
    }

    /** Stops all members. Idempotent. */
    @Override
    public void close() {
        hosts.close();
    }

    VirtualHosts hosts() {
        return hosts;
    }

    VirtualGroup<R, S> group() {
        return group;
    }
}
