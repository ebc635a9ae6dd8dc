// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Courier.Parcel;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.world.SeedTuning;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Members in virtual time, which a test drives step by step. Every message takes a millisecond, and only the test causes faults. The test
 * also chooses each leader: the network drops the pre-votes of all other members, so their random timeouts decide nothing.
 */
final class ScriptedCluster {
    private static final Duration LATENCY = Duration.ofMillis(1);
    private static final Duration LATENCY_DELAYED = Duration.ofMillis(10);
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final WalConfig WAL = new WalConfig(1 << 15, MemberFiles.RECORD_BYTES_MAX,
            1 << 15);

    private record Running(MemoryDisk disk, MemberLoops loops, RaftHost host, RaftNode<String> node,
            Text state) {}

    private final VirtualEventLoops time = new VirtualEventLoops();
    private final EventLoop wires = time.loop("wires", thrown -> {
        throw new AssertionError(thrown);
    });
    private final LoopbackHub hub = new LoopbackHub(this::carry);
    /** For the members' timeouts and the IDs of their runs. No script relies on the seed. */
    private final SplittableRandom random = new SplittableRandom(Long.getLong("jangada.seed", 1));
    private final List<Member> members = new ArrayList<>();
    private final Map<Long, Running> running = new TreeMap<>();
    private Predicate<Parcel> dropped = _ -> false;
    private Consumer<Message> listener = _ -> {};
    private Predicate<Parcel> delayed = _ -> false;
    private Runnable afterLoad = () -> {};
    private Set<Long> candidates = Set.of();
    private LogLimits logLimits = LogLimits.DEFAULT;
    private long catchUpEntries = Seeds.LONG_LOG_ENTRIES;

    /** Sets the limits for later starts. */
    void limitLogs(LogLimits limits) {
        logLimits = limits;
    }

    /** Lets members that start later drop all entries that a snapshot covers. */
    void keepNoOldEntries() {
        catchUpEntries = 0;
    }

    /** Starts a new group whose voters are 1 to {@code count}. */
    void bootstrap(int count) throws IOException {
        for (long id = 1; id <= count; id++) {
            members.add(new Member(id, List.of()));
        }
        for (Member member : members) {
            start(member.id(), MemoryDisk.withWindowsRules());
        }
    }

    /** Starts a new member, and lets {@code leader} add it as a learner. The others keep their configurations. */
    void join(long id, long leader) throws IOException {
        Member added = new Member(id, List.of());
        start(id, MemoryDisk.withWindowsRules(), GroupStart.JOIN,
                Stream.concat(members.stream(), Stream.of(added)).toList());
        assertThat(result(node(leader).membership().addLearner(added)))
                .isInstanceOf(ChangeResult.Done.class);
    }

    private void start(long id, MemoryDisk disk) throws IOException {
        start(id, disk, GroupStart.NEW, members);
    }

    private void start(long id, MemoryDisk disk, GroupStart how, List<Member> listed)
            throws IOException {
        MemberLoops loops = new MemberLoops(time, Long.toString(id), 1);
        RaftHost host = RaftHost.builder(1, id, MemberFiles.DIRECTORY).disk(disk).wal(WAL)
                .logDiskBytesMax(logLimits.diskBytes())
                .network(hub.join(id, wires)).loops(loops).random(random.split()).open();
        GroupConfig group = GroupConfig.builder(1, how, listed).catchUpEntries(catchUpEntries)
                .limits(SeedTuning.LIMITS.withLogBytesMax(logLimits.memoryBytes())).build();
        Text state = new Text();
        RaftNode<String> node = host.start(group, new MemoryStateMachine<>(state));
        // The wait for all founders would hide the guards that the scripts are about.
        GroupInternals.of(node).waiveMissingFounders();
        running.put(id, new Running(disk, loops, host, node, state));
    }

    /** Crashes the member and starts it again. Its disk loses all writes that were not forced. */
    void restart(long id) throws IOException {
        restartOn(id, disk(id).afterCrash());
    }

    /** Crashes the member and starts it again with an empty disk. */
    void wipe(long id) throws IOException {
        restartOn(id, MemoryDisk.withWindowsRules());
    }

    /** Crashes the member and starts it again with {@code disk}. No time passes. */
    void restartOn(long id, MemoryDisk disk) throws IOException {
        kill(id);
        start(id, disk);
    }

    /** Ends the member's process. The others hear that it is gone. */
    void kill(long id) {
        running(id).loops().end();
        running(id).host().network().close();
    }

    /** Runs {@code action} at the end of each later load of a snapshot. */
    void afterLoad(Runnable action) {
        afterLoad = action;
    }

    /** Lets only these members campaign. */
    void letCampaign(Long... ids) {
        candidates = Set.of(ids);
    }

    /** Lets only this member campaign, and waits until it leads. Then the members have a second to exchange their news. */
    void elect(long id) {
        letCampaign(id);
        await("member " + id + " leads", () -> status(id).isLeader());
        runSeconds(1);
    }

    /** Proposes {@code command} at the member, and requires that it is applied. */
    void write(long id, String command) {
        assertThat(result(propose(id, command))).isInstanceOf(ProposalResult.Applied.class);
    }

    CompletableFuture<ProposalResult<String>> propose(long id, String command) {
        return node(id).propose(Bytes.utf8(command));
    }

    /** Drops these parcels too, until {@link #heal}. */
    void drop(Predicate<Parcel> parcels) {
        dropped = dropped.or(parcels);
    }

    /** Drops all messages of {@code type}. */
    void drop(Class<? extends Message> type) {
        drop(parcel -> has(parcel, type));
    }

    /** Makes these parcels take ten milliseconds, so that others overtake them. */
    void delay(Predicate<Parcel> parcels) {
        delayed = delayed.or(parcels);
    }

    /** Drops everything in one direction. */
    void cut(long from, long to) {
        drop(parcel -> parcel.from() == from && parcel.to() == to);
    }

    void isolate(long id) {
        drop(parcel -> parcel.from() == id || parcel.to() == id);
    }

    void heal() {
        dropped = _ -> false;
    }

    static boolean has(Parcel parcel, Class<? extends Message> type) {
        return parcel.message().filter(type::isInstance).isPresent();
    }

    /** Calls {@code action} at the moment when a member sends a message of {@code type}. */
    void whenSent(Class<? extends Message> type, Consumer<Message> action) {
        listener = listener.andThen(message -> {
            if (type.isInstance(message)) {
                action.accept(message);
            }
        });
    }

    private void carry(Parcel parcel, Runnable deliver, Runnable lose) {
        parcel.message().ifPresent(listener);
        boolean isRival = has(parcel, Message.PreVoteRequest.class)
                && !candidates.contains(parcel.from());
        wires.schedule(isRival || dropped.test(parcel) ? lose : deliver,
                (delayed.test(parcel) ? LATENCY_DELAYED : LATENCY).toNanos());
    }

    void pauseApplyLoop(long id) {
        MemberLoops loops = running(id).loops();
        loops.pause(loops.find("apply").orElseThrow());
    }

    void resumeApplyLoop(long id) {
        running(id).loops().wake();
    }

    void runSeconds(int seconds) {
        time.runFor(Duration.ofSeconds(seconds));
    }

    void runMillis(int millis) {
        time.runFor(Duration.ofMillis(millis));
    }

    /** Runs up to the first task after which {@code condition} holds. */
    void await(String what, BooleanSupplier condition) {
        if (!time.runUntil(condition, WAIT_MAX)) {
            throw new AssertionError("not within " + WAIT_MAX.toSeconds() + " s: " + what);
        }
    }

    void awaitRightToVote(long id) {
        await("member " + id + " may vote", () -> status(id).votes());
    }

    <T> T result(CompletableFuture<T> call) {
        await("the call ends", call::isDone);
        return call.join();
    }

    RaftNode<String> node(long id) {
        return running(id).node();
    }

    RaftStatus status(long id) {
        return node(id).status();
    }

    MemoryDisk disk(long id) {
        return running(id).disk();
    }

    /** The commands that the member has applied, in order. */
    List<String> applied(long id) {
        return running(id).state().lines.lines().toList();
    }

    private Running running(long id) {
        return requireNonNull(running.get(id));
    }

    /** A state with one line for each command. */
    private final class Text implements MemoryState<String> {
        private String lines = "";

        @Override
        public String apply(Bytes command) {
            lines += command.toUtf8() + "\n";
            return lines;
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(lines);
        }

        @Override
        public void load(Bytes saved) {
            lines = saved.toUtf8();
            afterLoad.run();
        }
    }
}
