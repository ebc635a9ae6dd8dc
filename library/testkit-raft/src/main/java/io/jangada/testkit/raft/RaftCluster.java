// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A group of members that run your state machine, for tests. It has real {@link RaftNode}s and
 * logs, with disks and a network in memory, all in the caller's thread. A command has at most 256
 * KiB. Time is virtual and only advances during the calls below, so a test never really waits. The
 * same seed and the same calls give the same run. For one thread.
 *
 * @param <R> the result of a command
 * @param <S> the state that tests examine
 */
public final class RaftCluster<R, S> implements AutoCloseable {
    private static final long CLUSTER = 1;
    private static final long GROUP = 1;
    private static final int MEMBERS_MAX = 7;
    /**
     * The greatest size of a command. It is small, so that log segments are small and quickly
     * created.
     */
    private static final int COMMAND_BYTES_MAX = 256 << 10;
    private static final GroupLimits LIMITS = GroupLimits.DEFAULT
            .withProposalBytesMax(COMMAND_BYTES_MAX);
    private static final WalConfig LOG = new WalConfig(1 << 20, 2 * COMMAND_BYTES_MAX,
            2 * COMMAND_BYTES_MAX);
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(1).toNanos();

    private final SplittableRandom random;
    private final VirtualEventLoops loops;
    /** By member, how long each force of its log takes. */
    private final Map<Long, Duration> forceSpans = new HashMap<>();
    private final LoopbackHub hub = new LoopbackHub();
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, Running<R, S>> running = new TreeMap<>();
    /** The program version of each member from its next start on; 1 if there is no value. */
    private final Map<Long, Integer> versions = new TreeMap<>();
    /** The initial members. */
    private final List<Member> members;
    private final Supplier<S> states;
    private final Function<S, StateMachine<R>> machines;
    private final UnaryOperator<GroupConfig.Builder> options;

    private record Running<R, S>(RaftHost host, RaftNode<R> node, S state, MemberLoops loops) {}

    private RaftCluster(int count, long seed, Supplier<S> states,
            Function<S, StateMachine<R>> machines, UnaryOperator<GroupConfig.Builder> options) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "members: " + count + ", not from 1 to " + MEMBERS_MAX);
        }
        this.random = new SplittableRandom(seed);
        SplittableRandom delays = random.split();
        this.loops = new VirtualEventLoops(() -> delays.nextLong(DELAY_NANOS_MAX));
        this.members = LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, List.of())).toList();
        this.states = states;
        this.machines = machines;
        this.options = options;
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
        RaftCluster<R, S> cluster = new RaftCluster<>(count, seed, states, machines, options);
        for (Member member : cluster.members) {
            cluster.disks.put(member.id(), new MemoryDisk());
            cluster.launch(member.id());
        }
        return cluster;
    }

    private void launch(long member) {
        S state = states.get();
        disk(member).beforeForces(() -> stall(member));
        try {
            MemberLoops own = new MemberLoops(loops);
            RaftHost host = RaftHost.builder(CLUSTER, member, Path.of("/member")).disk(disk(member))
                    .wal(LOG).network(hub.join(member, loops.loop("wires-" + member, this::failed)))
                    .loops(own).random(random.split())
                    .version(versions.getOrDefault(member, 1)).open();
            running.put(member, new Running<>(host, start(host, state), state, own));
        } catch (IOException refused) {
            throw new UncheckedIOException("member " + member + " does not start", refused);
        }
    }

    /*
     * If the group does not start, its host must be closed, so that the member can be started
     * again.
     */
    private RaftNode<R> start(RaftHost host, S state) throws IOException {
        boolean started = false;
        try {
            RaftNode<R> node = host.start(
                    options.apply(group(host.memberId()).limits(LIMITS)).build(),
                    machines.apply(state));
            started = true;
            return node;
        } finally {
            if (!started) {
                await(host.closeAsync());
            }
        }
    }

    private GroupConfig.Builder group(long member) {
        if (members.stream().anyMatch(first -> first.id() == member)) {
            return GroupConfig.builder(GROUP, GroupStart.NEW, members);
        }
        List<Member> known = new ArrayList<>(members);
        known.add(new Member(member, List.of()));
        return GroupConfig.builder(GROUP, GroupStart.JOIN, known);
    }

    private void failed(Throwable thrown) {
        throw new IllegalStateException("failed in the cluster", thrown);
    }

    private MemoryDisk disk(long member) {
        MemoryDisk disk = disks.get(member);
        if (disk == null) {
            throw new IllegalArgumentException("no member: " + member);
        }
        return disk;
    }

    private void requireMember(long member) {
        if (!disks.containsKey(member)) {
            throw new IllegalArgumentException("no member: " + member);
        }
    }

    private Running<R, S> running(long member) {
        Running<R, S> one = running.get(member);
        if (one == null) {
            throw new IllegalArgumentException("does not run: member " + member);
        }
        return one;
    }

    /**
     * The node of a running member. Pass the futures of its calls to
     * {@link #await(CompletableFuture)}.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public RaftNode<R> node(long member) {
        return running(member).node();
    }

    /**
     * The current state of a running member.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public S state(long member) {
        return running(member).state();
    }

    /**
     * The leader that is connected to a majority. Advances the time until there is one.
     *
     * @throws AssertionError if there is none within a minute of virtual time
     */
    public long leader() {
        if (!loops.runUntil(() -> followed().isPresent(), WAIT_MAX)) {
            throw new AssertionError("nobody leads a majority after " + WAIT_MAX
                    + " of virtual time; these members run: " + running.keySet());
        }
        return followed().orElseThrow();
    }

    private Optional<Long> followed() {
        return statuses().filter(RaftStatus::isLeader).filter(this::isFollowed)
                .map(RaftStatus::memberId).findFirst();
    }

    private Stream<RaftStatus> statuses() {
        return running.values().stream().map(one -> one.node().status());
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
        return one == other || (!hub.isCut(one, other) && !hub.isCut(other, one));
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
        if (member == 0 || disks.containsKey(member)) {
            throw new IllegalArgumentException("member id " + member + " is 0 or was in use");
        }
        disks.put(member, new MemoryDisk());
        launch(member);
    }

    /**
     * Stops {@code member} properly: it transfers its leadership and loses no data.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public void stop(long member) {
        await(running(member).host().closeAsync());
        running.remove(member);
    }

    /**
     * Simulates a crash of the machine of {@code member}. The process ends, and the seed decides
     * which unforced writes are lost.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public void crash(long member) {
        Running<R, S> gone = running(member);
        running.remove(member);
        disk(member).crash();
        gone.loops().end();
        gone.host().network().close();
        CompletableFuture<?> unused = gone.node().stop();
        runFor(Duration.ofMillis(2));
        disk(member).restart(Tear.random(random.split()));
    }

    /**
     * Starts a crashed or stopped member with the data on its disk.
     *
     * @throws IllegalArgumentException if it runs, or there is no such member
     */
    public void restart(long member) {
        restart(member, versions.getOrDefault(member, 1));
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
        if (running.containsKey(member)) {
            throw new IllegalArgumentException("runs already: member " + member);
        }
        requireMember(member);
        if (version < 1) {
            throw new IllegalArgumentException("version is " + version + ", below 1");
        }
        versions.put(member, version);
        launch(member);
    }

    /**
     * The lowest program version of all members, as far as {@code member} knows:
     * {@link RaftHost#lowestVersion}.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public int lowestVersion(long member) {
        return running(member).host().lowestVersion(GROUP);
    }

    /**
     * Disconnects {@code member} from all others, in both directions, until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void isolate(long member) {
        requireMember(member);
        hub.isolate(member);
    }

    /**
     * Drops all messages from {@code from} to {@code to}, until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void cut(long from, long to) {
        requireMember(from);
        requireMember(to);
        hub.cut(from, to);
    }

    /** Restores all links. */
    public void heal() {
        hub.heal();
    }

    /**
     * Fills the disk of {@code member}, until {@link #freeDisk}. The log has already allocated up
     * to 1 MiB, and first uses that.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void fillDisk(long member) {
        disk(member).capacityBytes(0);
    }

    /**
     * Removes the limit of {@code member}'s disk. This is the initial state.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public void freeDisk(long member) {
        disk(member).capacityBytes(Long.MAX_VALUE);
    }

    /**
     * Makes each force of {@code member}'s log take {@code span}. Zero, the initial value, makes
     * the disk fast again.
     *
     * @throws IllegalArgumentException if there is no such member, or {@code span} is negative
     */
    public void slowDisk(long member, Duration span) {
        requireMember(member);
        if (span.isNegative()) {
            throw new IllegalArgumentException("a force cannot take " + span);
        }
        forceSpans.put(member, span);
    }

    /** Advances the virtual time by {@code span}. */
    public void runFor(Duration span) {
        loops.runFor(span);
    }

    /**
     * Advances the time until {@code reached} is true.
     *
     * @throws AssertionError if that takes more than a minute of virtual time
     */
    public void await(BooleanSupplier reached) {
        if (!loops.runUntil(reached, WAIT_MAX)) {
            throw new AssertionError("not reached within " + WAIT_MAX + " of virtual time");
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
        for (Running<R, S> one : running.values()) {
            await(one.host().closeAsync());
        }
        running.clear();
    }

    /** Delays the current force of a log. The WAL loop waits, and the tasks of all other loops run inside the force. */
    private void stall(long member) {
        Duration span = forceSpans.getOrDefault(member, Duration.ZERO);
        if (!span.isZero() && loops.current().startsWith("wal-")) {
            loops.runFor(span);
        }
    }

    /**
     * The event loops of one run of a member. After a simulated crash, the background work of that run
     * does not continue. For one thread.
     */
    private static final class MemberLoops implements EventLoops {
        private final EventLoops loops;
        private boolean ended;

        MemberLoops(EventLoops loops) {
            this.loops = loops;
        }

        void end() {
            ended = true;
        }

        @Override
        public EventLoop loop(String name, Consumer<Throwable> failed) {
            return new WaitingLoop(loops.loop(name, failed));
        }

        @Override
        public Executor background() {
            return task -> loops.background().execute(() -> {
                if (!ended) {
                    task.run();
                }
            });
        }

        @Override
        public Clock clock() {
            return loops.clock();
        }
    }

    /** A loop that runs no other task while one of its tasks waits. */
    private static final class WaitingLoop implements EventLoop {
        private final EventLoop loop;
        private final ArrayDeque<Runnable> kept = new ArrayDeque<>();
        private boolean runs;

        WaitingLoop(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(() -> run(task));
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            loop.schedule(() -> run(task), delayNanos);
        }

        @Override
        public void executeAndWait(Runnable task) {
            loop.executeAndWait(task);
        }

        @Override
        public void close() {
            loop.close();
        }

        private void run(Runnable task) {
            if (runs) {
                kept.add(task);
                return;
            }
            runs = true;
            try {
                task.run();
            } finally {
                runs = false;
                while (!kept.isEmpty()) {
                    execute(kept.remove());
                }
            }
        }
    }
}
