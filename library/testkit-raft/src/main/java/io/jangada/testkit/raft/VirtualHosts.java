// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static java.util.Objects.requireNonNull;

import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** The machines of a {@link RaftCluster}, which all its groups share: their hosts, disks, network and time. For one thread. */
final class VirtualHosts {
    /** The greatest size of a command. It is small, so that log segments are small and quickly created. */
    static final int COMMAND_BYTES_MAX = 256 << 10;
    static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final long CLUSTER = 1;
    private static final int MEMBERS_MAX = 7;
    private static final WalConfig LOG = new WalConfig(1 << 20, 2 * COMMAND_BYTES_MAX,
            2 * COMMAND_BYTES_MAX);
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(1).toNanos();

    final VirtualEventLoops loops;
    final LoopbackHub hub = new LoopbackHub();
    /** The members with which each group begins. */
    final List<Member> founders;
    /** By member, how long each force of its log takes. */
    final Map<Long, Duration> forceSpans = new HashMap<>();
    private final SplittableRandom random;
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, Running> running = new TreeMap<>();
    /** The program version of each member; 1 if there is no value. */
    private final Map<Long, Integer> versions = new TreeMap<>();
    private final Map<Long, VirtualGroup<?, ?>> groups = new TreeMap<>();

    private record Running(RaftHost host, MemberLoops loops) {}

    VirtualHosts(int count, long seed) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "the member count is " + count + ", must be between 1 and " + MEMBERS_MAX);
        }
        random = new SplittableRandom(seed);
        SplittableRandom delays = random.split();
        loops = new VirtualEventLoops(() -> delays.nextLong(DELAY_NANOS_MAX));
        founders = LongStream.rangeClosed(1, count).mapToObj(id -> new Member(id, List.of()))
                .toList();
    }

    /** Starts {@code group} on the running members now, and on the others when they start. */
    void add(VirtualGroup<?, ?> group) {
        if (groups.putIfAbsent(group.number(), group) != null) {
            throw new IllegalArgumentException(
                    "the cluster already has group " + group.number());
        }
        running.values().forEach(member -> group.start(member.host(), founders));
    }

    /** Starts a new member with an empty disk. */
    void join(long member) {
        if (member == 0 || disks.containsKey(member)) {
            throw new IllegalArgumentException("member ID " + member
                    + " cannot join: the ID must not be 0 or have been used before");
        }
        disks.put(member, MemoryDisk.withWindowsRules());
        launch(member, 1);
    }

    void launch(long member, int version) {
        if (running.containsKey(member)) {
            throw new IllegalArgumentException("member " + member + " is already running");
        }
        disk(member).beforeForces(() -> stall(member));
        if (version < 1) {
            throw new IllegalArgumentException("version is " + version + ", must be at least 1");
        }
        versions.put(member, version);
        MemberLoops own = new MemberLoops(loops);
        try {
            running.put(member,
                    new Running(
                            RaftHost.builder(CLUSTER, member, Path.of("/member")).disk(disk(member))
                                    .wal(LOG)
                                    .network(hub.join(member, newLoop("wires-" + member)))
                                    .loops(own).random(random.split()).version(version).open(),
                            own));
        } catch (IOException refused) {
            throw new UncheckedIOException("member " + member + " failed to start", refused);
        }
        startGroups(member);
    }

    /* If a group does not start, its host must be closed, so that the member can be started again. */
    private void startGroups(long member) {
        boolean started = false;
        try {
            groups.values().forEach(group -> group.start(host(member), founders));
            started = true;
        } finally {
            if (!started) {
                stop(member);
            }
        }
    }

    EventLoop newLoop(String name) {
        return loops.loop(name, thrown -> {
            throw new IllegalStateException(
                    "a task in the simulated cluster threw an exception; see the cause", thrown);
        });
    }

    /** Delays the current force of a log. The WAL loop waits, and the tasks of all other loops run inside the force. */
    private void stall(long member) {
        Duration span = forceSpans.getOrDefault(member, Duration.ZERO);
        if (!span.isZero() && loops.current().startsWith("wal-")) {
            loops.runFor(span);
        }
    }

    void stop(long member) {
        if (!loops.runUntil(host(member).closeAsync()::isDone, WAIT_MAX)) {
            throw new AssertionError("member " + member + " has not stopped within " + WAIT_MAX
                    + " of virtual time");
        }
        running.remove(member);
        groups.values().forEach(group -> group.end(member));
    }

    void crash(long member) {
        RaftHost host = host(member);
        disk(member).crash();
        requireNonNull(running.remove(member)).loops().end();
        host.network().close();
        groups.values().forEach(group -> group.end(member));
        loops.runFor(Duration.ofMillis(2));
        disk(member).restart(Tear.random(random.split()));
    }

    /** Advances the time until {@code reached} holds, but at most by {@code span}. Compares the members after each task. */
    boolean runUntil(BooleanSupplier reached, Duration span) {
        return loops.runUntil(() -> {
            groups.values().forEach(group -> group.check(false));
            return reached.getAsBoolean();
        }, span);
    }

    /** Lets the followers apply what is under way, compares the members a last time, stops them, and checks their saves. */
    void close() {
        try {
            checkAndStop();
            groups.values().forEach(VirtualGroup::checkStopped);
        } finally {
            groups.values().forEach(VirtualGroup::stopCheckingSaves); // Deletes the saves.
        }
    }

    private void checkAndStop() {
        try {
            runUntil(() -> groups.values().stream().allMatch(VirtualGroup::isLevel),
                    Duration.ofSeconds(1));
            groups.values().forEach(group -> group.check(true));
        } finally {
            List.copyOf(running.keySet()).forEach(this::stop);
        }
    }

    int version(long member) {
        return versions.getOrDefault(member, 1);
    }

    RaftHost host(long member) {
        Running one = running.get(member);
        if (one == null) {
            throw new IllegalArgumentException("member " + member + " is not running");
        }
        return one.host();
    }

    MemoryDisk disk(long member) {
        requireMember(member);
        return requireNonNull(disks.get(member));
    }

    void requireMember(long member) {
        if (!disks.containsKey(member)) {
            throw new IllegalArgumentException("the cluster has no member " + member);
        }
    }
}
