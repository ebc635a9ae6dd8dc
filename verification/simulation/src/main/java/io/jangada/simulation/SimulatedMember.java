// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.network.Network;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.DamagedLog;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.apply.Applier;
import io.jangada.server.apply.ApplyObserver;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.auth.AuthStore;
import io.jangada.server.cluster.ClusterVersion;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.lifecycle.directory.EmptyState;
import io.jangada.server.internal.services.duties.Publisher;
import io.jangada.server.internal.services.writes.HeldRanges;
import io.jangada.server.internal.services.writes.RequestAdmission;
import io.jangada.server.lease.LeaseKeeper;
import io.jangada.server.member.LocalMember;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/** One process of a member, from its start to its end. */
final class SimulatedMember {
    static final Path DIRECTORY = Path.of("/member");
    static final long GROUP = 1;
    static final Path LOG = DIRECTORY.resolve("wal");
    private static final long CLUSTER = 7;
    static final int RECORD_BYTES_MAX = 1 << 13;
    private static final int HEADER_BYTES_MAX = 64;
    static final GroupLimits LIMITS = GroupLimits.DEFAULT
            .withProposalBytesMax(RECORD_BYTES_MAX - HEADER_BYTES_MAX);
    private static final int COMPACT_ROWS = 20;
    private static final Duration COMPACT_PAUSE = Duration.ofMillis(10);
    private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(200);
    private static final Duration COMMAND_QUICK = Duration.ofMillis(1);
    private static final Duration COMMAND_SLOW = Duration.ofMillis(50);

    private final long id;
    private final MemberLoops loops;
    private final RaftHost host;
    private final LocalMember member;
    private final WatchHub watches;
    private final EventLoop watchLoop;
    private final EventLoop service;
    private final LeaseKeeper leases;
    private final MvccStore store;
    private final RequestAdmission admission;
    private final LogSpace space;

    /** The parts of the simulator that all processes of a cluster share. */
    record Parts(Scenario scenario, ServerConfig config, VirtualEventLoops world, Wires wires,
            Invariants invariants, MemoryLimits memory, InterruptFlags flags, Trace trace,
            Shards shards, Ends ends) {}

    /** Learns when a process stops, leads, or sees certain changes of membership. */
    interface Ends {
        /** The Raft group of {@code member} has stopped. */
        void stopped(SimulatedMember member, Optional<Throwable> failure);

        /** {@code member} has become leader. */
        void leads(SimulatedMember member);

        /** The configuration of {@code member} has become joint. */
        void joint(SimulatedMember member);

        /** {@code member} was removed from the group. */
        void removed(SimulatedMember member);
    }

    private SimulatedMember(Parts parts, Seat seat, SplittableRandom random) throws IOException {
        id = seat.id();
        loops = new MemberLoops(parts.world(), Long.toString(id), seat.rate());
        Scenario scenario = parts.scenario();
        LogLimits limits = LogLimits.of(scenario);
        space = new LogSpace(scenario, limits);
        admission = new RequestAdmission(parts.memory().bytes(id));
        Network network = parts.wires().join(id);
        boolean begun = false;
        try {
            store = MvccStore.open(seat.backend());
            EmptyState.begin(store, seat.disk(), LOG, new WalIdentity(CLUSTER, id), false);
            host = RaftHost.builder(CLUSTER, id, DIRECTORY).disk(seat.disk())
                    .wal(wal(scenario)).logDiskBytesMax(limits.diskBytes())
                    .metrics(parts.flags().metrics()).applyThreads(parts.shards().applyThreads(id))
                    .balanceLeaders(parts.shards().moveLeaders())
                    .network(network).loops(loops).random(random)
                    .damagedLog(isAlone(seat) ? DamagedLog.REFUSE : DamagedLog.REJOIN)
                    .version(seat.version()).open();
            seat.quietGroup().start(host, seat, parts);
            EventLoop serverLoop = loops.loop("server-" + id, this::failed);
            watchLoop = loops.loop("watch-" + id, this::failed);
            service = loops.loop("service-" + id, this::failed);
            watches = WatchHub.attach(store, watchLoop, WatchLimits.DEFAULT);
            leases = new LeaseKeeper(serverLoop, loops.clock(),
                    checkpointInterval(parts.scenario().seed(), id));
            Applier applier = new Applier(store, listed(seat.founders()), new Effects(),
                    new AuthStore(), seat.version());
            RaftNode<ApplyResult> node = host.start(
                    group(scenario, GROUP, seat.how(), seat.members()).build(),
                    new WatchedMachine(id, applier, parts.invariants(), habits(parts)));
            member = new LocalMember(parts.config(), CLUSTER, id, store, node, serverLoop,
                    loops.clock(),
                    loops.background());
            node.addObserver(parts.flags().observer());
            node.addObserver(new Observer(parts));
            LazySpells.start(parts.scenario().seed(), node, serverLoop);
            leases.start(member);
            ClusterVersion version = ClusterVersion.of(member, seat.version(), host::version);
            version.start();
            publishOnceCaughtUp(version);
            parts.shards().reconcile(this);
            begun = true;
        } finally {
            if (!begun) {
                loops.end();
                parts.wires().ended(id, !seat.disk().isCrashed());
            }
        }
    }

    private WatchedMachine.Habits habits(Parts parts) {
        IntConsumer spend = speed(parts);
        return new WatchedMachine.Habits() {
            @Override
            public void before() {
                parts.flags().check("a state machine");
            }

            @Override
            public void after(int count) {
                if (count > 0) {
                    spend.accept(count);
                }
                parts.flags().maybeLeave();
            }
        };
    }

    /**
     * Returns a function that keeps the apply loop busy for a given number of commands. In one seed of five, about half of the
     * members are slow, each with its own speed.
     */
    private IntConsumer speed(Parts parts) {
        long seed = parts.scenario().seed();
        Chance own = Chance.of(seed, "speed of member " + id);
        if (!maySlowDown(parts.scenario()) || own.once(2)) {
            return count -> {};
        }
        long commandNanos = own.nanos(COMMAND_QUICK, COMMAND_SLOW);
        parts.trace().tell("member " + id + " takes " + commandNanos / 1_000 + " us for a command");
        parts.trace().marks().see(Marks.Point.SLOW_STATE_MACHINE);
        return count -> loops.find("apply").orElseThrow().spend(count * commandNanos);
    }

    /** Whether some state machines of {@code scenario} are slow. */
    static boolean maySlowDown(Scenario scenario) {
        return Chance.of(scenario.seed(), "speeds").once(5);
    }

    /** Publishes the member's memory limit once the member has caught up and the log has a version, as the server does. */
    private void publishOnceCaughtUp(ClusterVersion version) {
        Runnable publish = new Publisher(member, admission.ownBytes(), () -> {})::start;
        Runnable again = () -> member.loop().schedule(() -> publishOnceCaughtUp(version),
                CATCH_UP_PAUSE.toNanos());
        member.readIndex(member.loop(), () -> version.await(publish, again),
                refusal -> again.run());
    }

    /** Whether {@code request} fits the memory limits that this member knows. Only then would the server propose it. */
    boolean admits(InternalRaftRequest request) {
        if (!request.hasTxn() && !request.hasDeleteRange()) {
            return true;
        }
        HeldRanges held = request.hasTxn()
                ? HeldRanges.of(request.getTxn())
                : HeldRanges.of(request.getDeleteRange());
        try (ReadView view = store.view()) {
            return admission.admits(held, view, member.config().limits().responseBytesMax());
        }
    }

    /**
     * Starts a process on {@code seat}.
     *
     * @throws IOException if the process refuses to start
     */
    static SimulatedMember start(Parts parts, Seat seat, SplittableRandom random)
            throws IOException {
        return new SimulatedMember(parts, seat, random);
    }

    /**
     * Whether this member is the only voter. No peer could repair it then, so it must keep an unreadable log, as the server
     * does.
     */
    private boolean isAlone(Seat seat) {
        try (ReadView view = store.view()) {
            List<Long> voters = Applier.applied(view).confState().voters();
            return voters.isEmpty() ? seat.members().size() == 1 : voters.equals(List.of(id));
        }
    }

    /** The configuration of the log. */
    static WalConfig wal(Scenario scenario) {
        return new WalConfig(scenario.options().segmentBytes(), RECORD_BYTES_MAX, 1 << 15);
    }

    /** Reads the log on {@code disk}. Returns nothing if the log is damaged or unreadable. */
    static Optional<DurableLog> durable(Scenario scenario, long id, MemoryDisk disk) {
        return durable(scenario, id, disk, GROUP);
    }

    /** Reads the log of {@code group} on {@code disk}. Returns nothing if the log is damaged or unreadable. */
    static Optional<DurableLog> durable(Scenario scenario, long id, MemoryDisk disk, long group) {
        return DurableLog.read(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id), group);
    }

    /** Reads the live records of all groups on {@code disk}. */
    static List<WalRecovery.Group> readLog(Scenario scenario, long id, MemoryDisk disk)
            throws IOException {
        return Wal.read(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id));
    }

    /** Opens the log on {@code disk} without a process. */
    static Wal openLog(Scenario scenario, long id, MemoryDisk disk) throws IOException {
        return Wal.open(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id)).wal();
    }

    /** Gives access to a stopped member's files, for exports and forced clusters. */
    static StoppedHost stopped(long id, MemoryDisk disk) {
        return new StoppedHost(disk, new WalIdentity(CLUSTER, id), LOG, DIRECTORY.resolve("snap"));
    }

    /** Creates a state machine for a stopped member's store. It knows every version. */
    static Applier applier(MvccStore store, List<Member> founders) {
        return new Applier(store, listed(founders), new ApplyObserver() {}, new AuthStore(),
                Seat.NEXT_VERSION);
    }

    /** Converts {@code members} to the records that the server stores. */
    static List<io.jangada.api.membership.Member> listed(List<Member> members) {
        return members.stream()
                .map(one -> io.jangada.api.membership.Member.newBuilder().setID(one.id()).build())
                .toList();
    }

    /** Whether {@code id} is a member in {@code conf}, and stays one when a joint configuration ends. */
    static boolean isIn(ConfState conf, long id) {
        return conf.voters().contains(id) || conf.learners().contains(id)
                || conf.learnersNext().contains(id);
    }

    /** Begins the configuration of {@code group} with the options of the scenario. */
    static GroupConfig.Builder group(Scenario scenario, long group, GroupStart how,
            List<Member> members) {
        return GroupConfig.builder(group, how, members).tick(scenario.tick())
                .electionTimeoutTicks(scenario.options().electionTicks())
                .snapshotCount(scenario.options().snapshotCount())
                .catchUpEntries(scenario.options().catchUpEntries())
                .preVote(scenario.options().preVote())
                .readOnly(scenario.options().leaseReads() ? ReadOnlyMode.LEASE : ReadOnlyMode.SAFE)
                .proposalTimeout(Duration.ofSeconds(5))
                .limits(LIMITS.withLogBytesMax(LogLimits.of(scenario).memoryBytes())
                        .withAppendBytesMax(scenario.options().appendBytesMax()));
    }

    private void failed(Throwable thrown) {
        throw new Violation("nothing unexpected", "member " + id + " failed: " + thrown);
    }

    long id() {
        return id;
    }

    MemberLoops loops() {
        return loops;
    }

    LogSpace space() {
        return space;
    }

    RaftHost host() {
        return host;
    }

    RaftNode<ApplyResult> node() {
        return member.node();
    }

    LocalMember member() {
        return member;
    }

    /** The event loop on which client requests arrive. */
    EventLoop service() {
        return service;
    }

    MvccStore store() {
        return store;
    }

    WatchHub watches() {
        return watches;
    }

    EventLoop watchLoop() {
        return watchLoop;
    }

    /** In one seed of three, most members store checkpoints of leases. */
    private static Duration checkpointInterval(long seed, long member) {
        boolean isOn = Chance.of(seed, "checkpoints").once(3)
                && !Chance.of(seed, "checkpoints of member " + member).once(4);
        return isOn ? Duration.ofSeconds(1) : Duration.ZERO;
    }

    LeaseKeeper leases() {
        return leases;
    }

    /** Runs compactions and informs the lease keeper when entries are applied, as the server does. */
    private final class Effects implements ApplyObserver {
        @Override
        public void compacted(long revision) {
            loops.find("apply").ifPresent(apply -> step(apply, revision));
        }

        private void step(EventLoop apply, long revision) {
            apply.schedule(() -> {
                if (store.finishedCompactRevision() < revision && store.compactStep(COMPACT_ROWS)) {
                    step(apply, revision);
                }
            }, COMPACT_PAUSE.toNanos());
        }

        @Override
        public void leaseGranted(long lease, long ttlSeconds) {
            leases.granted(lease, ttlSeconds);
        }

        @Override
        public void leasePartlyRevoked(long lease) {
            leases.partlyRevoked(lease);
        }

        @Override
        public void leaseRevoked(long lease) {
            leases.revoked(lease);
        }
    }

    /**
     * Writes the member's events to the trace, and does what the server does when the leader
     * changes.
     */
    private final class Observer implements RaftObserver {
        private final Trace trace;
        private final Ends ends;

        Observer(Parts parts) {
            trace = parts.trace();
            ends = parts.ends();
        }

        @Override
        public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
            trace.tell("member " + id + " has members " + confState);
            if (confState.isJoint()) {
                trace.marks().see(Marks.Point.JOINT);
                ends.joint(SimulatedMember.this);
            }
            if (change.stream().flatMap(one -> one.changes().stream()).anyMatch(
                    one -> one.type() == ConfChangeType.REMOVE_NODE && one.nodeId() == id)) {
                ends.removed(SimulatedMember.this);
            }
        }

        @Override
        public void removedBy(long peer) {
            trace.marks().see(Marks.Point.REMOVED_BY_A_PEER);
            ends.removed(SimulatedMember.this);
        }

        @Override
        public void restored(AppliedState at) {
            trace.marks().see(Marks.Point.SNAPSHOT_INSTALLED);
        }

        @Override
        public void snapshotTaken(AppliedState at) {
            trace.marks().see(Marks.Point.SNAPSHOT_TAKEN);
        }

        @Override
        public void diskFull(boolean full) {
            trace.marks().see(
                    full ? Marks.Point.DISK_FULL : Marks.Point.DISK_WITH_ROOM_AGAIN);
        }

        @Override
        public void diskSlow(Duration took) {
            trace.marks().see(Marks.Point.DISK_SLOW);
        }

        @Override
        public void leaderChanged(long leader, long term) {
            if (!node().status().votes()) {
                trace.marks().see(Marks.Point.STARTS_WITHOUT_ITS_VOTE);
            }
            trace.tell("member " + id + " follows " + leader + " in term " + term);
        }

        @Override
        public void roleChanged(RoleName role, long term) {
            trace.tell("member " + id + " is " + role + " in term " + term);
            leases.leadershipChanged();
            if (role == RoleName.LEADER) {
                ends.leads(SimulatedMember.this);
            }
        }

        @Override
        public void stopped(Optional<Throwable> failure) {
            trace.tell("member " + id + " stopped" + failure.map(why -> ": " + why).orElse(""));
            ends.stopped(SimulatedMember.this, failure);
        }
    }
}
