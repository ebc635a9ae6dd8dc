// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.raftnode.log.LogTail;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exports, and the groups that begin from them. The old cluster has ID 7, and the new one 8. */
class ExportTest {
    private static final Path FILE = Path.of("/member/export");
    private static final List<Tear> TEARS = List.of(Tear.LOSE_ALL, Tear.KEEP_ALL, Tear.KEEP_EVEN);

    private final Cluster old = Cluster.of(3,
            group -> group.snapshotCount(5).catchUpEntries(1));
    private final long leader = old.awaitLeader();
    private final long survivor = leader % 3 + 1;
    private final long third = 6 - leader - survivor;
    private final EventLoop wires = old.loops.loop("new wires", thrown -> {
        throw new AssertionError(thrown);
    });
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<String> acknowledged = new ArrayList<>();

    ExportTest() throws IOException {}

    @Test
    void newGroupHasTheWriteThatTheSurvivorDidNotKnowToBeCommitted() throws IOException {
        loseMajority();
        assertThat(old.journal(survivor).lines()).doesNotContain("last");

        GroupExport export = export(survivor);

        assertThat(export).isEqualTo(new GroupExport(old.node(survivor).status().last(), 1,
                old.node(survivor).running().group().history().id().number()));
        assertThat(old.journal(survivor).lines()).as("the survivor").doesNotContain("last");
        Journal journal = new Journal();
        journal.takeAtMost(1);
        startFrom(old.disk(survivor), journal);
        assertThat(journal.lines()).isEqualTo(acknowledged);
    }

    @Test
    void stoppedSurvivorAppliesItsWholeLogAndDoesNotChangeIt() throws IOException {
        loseMajority();
        EntryId last = old.node(survivor).status().last();
        old.crash(survivor);
        Journal journal = new Journal();

        GroupExport export = new StoppedHost(old.disk(survivor), new WalIdentity(7, survivor),
                Path.of("/member/wal"), Path.of("/member/snap")).applyWholeLog(1, journal);

        assertThat(export.last()).isEqualTo(last);
        assertThat(export.uncommittedCount()).isPositive();
        assertThat(journal.lines()).isEqualTo(acknowledged);
        assertThat(old.start(survivor, GroupStart.NEW).node().status().commit())
                .isLessThan(last.index());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newGroupGrowsAndSurvivesARestart(boolean isPersistent) throws IOException {
        loseMajority();
        export(survivor);
        MemoryDisk disk = old.disk(survivor).copy();
        Journal first = journal(isPersistent);
        RaftNode<Integer> crashing = startFrom(disk, first);
        assertThat(first.at().confState()).isEqualTo(ConfState.ofVoters(List.of(1L)));
        disk.crash();
        old.result(crashing.stop());
        disk.restart(Tear.LOSE_ALL);

        LoopbackHub hub = new LoopbackHub();
        RaftNode<Integer> node = open(hub, 1, disk).start(config(GroupStart.NEW, 1),
                isPersistent ? first : new Journal());
        old.await(() -> node.status().isLeader(), "a leader");
        Journal second = journal(isPersistent);
        open(hub, 2, new MemoryDisk()).start(config(GroupStart.JOIN, 1, 2), second);
        assertThat(old.result(node.membership().addVoter(new Member(2, List.of()), Cluster.LONG)))
                .isInstanceOf(ChangeResult.Done.class);
        old.succeed(node.propose(Journal.line("new")));

        acknowledged.add("new");
        old.await(() -> second.lines().equals(acknowledged), "all writes on the second member");
    }

    /** A note may be the application's data, so the state machine gets the change. The new group's members do not depend on it. */
    @Test
    void uncommittedChangeOfMembershipReachesTheStateMachineOnly() throws IOException {
        write("before");
        old.crash(survivor);
        old.crash(third);
        var _ = old.node(leader).changeMembership(new ConfChange.V1(0,
                new ConfChangeSingle(
                        ConfChangeType.REMOVE_NODE, leader),
                Bytes.utf8("note")));
        old.loops.runFor(Duration.ofMillis(10));
        assertThat(export(leader).uncommittedCount()).isEqualTo(1);

        Changes changes = new Changes(new Journal(), new ArrayList<>());
        RaftNode<Integer> node = open(new LoopbackHub(), leader, old.disk(leader))
                .startFrom(FILE, config(GroupStart.NEW, leader), changes);

        assertThat(changes.seen()).containsExactly(
                "note " + LongStream.of(survivor, third).sorted().boxed().toList());
        old.await(() -> node.status().isLeader(), "a leader");
        assertThat(node.status().confState()).isEqualTo(ConfState.ofVoters(List.of(leader)));
    }

    /** The old leader has the longer log. But only the other survivor has the entries of the next term. */
    @Test
    void laterTermCountsMoreThanALongerLog() {
        write("before");
        old.hub.isolate(leader);
        for (int i = 0; i < 3; i++) {
            var _ = old.node(leader).propose(Journal.line("never committed"));
        }
        old.await(() -> old.leader() != leader && old.leader() != 0, "the next leader");
        old.loops.runFor(Duration.ofSeconds(1));

        GroupExport longer = export(leader);
        GroupExport later = export(survivor);

        assertThat(longer.uncommittedCount()).isEqualTo(3);
        assertThat(longer.last().index()).isGreaterThan(later.last().index());
        assertThat(later.last()).isGreaterThan(longer.last());
    }

    @Test
    void entriesThatALeaderReplacedDuringTheExportAreLeftOut() {
        List<Entry> entries = LongStream.of(5, 6, 7)
                .mapToObj(index -> new Entry(2, index, EntryType.NORMAL, Bytes.EMPTY)).toList();
        assertThat(LogTail.after(at(2, 4), entries).entries()).isEqualTo(entries);
        assertThat(LogTail.after(at(2, 6), entries).entries()).containsExactly(entries.getLast());
        assertThat(LogTail.after(at(3, 6), entries).entries()).isEmpty();
    }

    @Test
    void newGroupSkipsTheEntriesThatItsConfigurationNames() throws IOException {
        loseMajority();
        EntryId last = export(survivor).last();
        Journal journal = new Journal();
        open(new LoopbackHub(), 1, old.disk(survivor)).startFrom(FILE,
                builder(GroupStart.NEW, 1).skippedEntries(Set.of(last)).build(), journal);
        assertThat(journal.lines()).isEqualTo(acknowledged.subList(0, acknowledged.size() - 1));
    }

    @Test
    void sessionsOfTheExportGoOnAndLaterOnesHaveExpired() throws IOException {
        List<RaftNode<SessionAnswer<Integer>>> nodes = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            nodes.add(old.running(id).host().start(GroupConfig.builder(2, GroupStart.NEW,
                    config(GroupStart.NEW, 1, 2, 3).members()).limits(Cluster.LIMITS).build(),
                    sessions(new Journal())));
        }
        Session<Integer> exported = session(nodes.get(0));
        SessionCall<Integer> unanswered = exported.call(Bytes.utf8("once"));
        RaftNode<SessionAnswer<Integer>> leading = nodes.stream()
                .filter(node -> node.status().isLeader()).findAny().orElseThrow();
        long id = leading.status().memberId();
        old.hub.isolate(id);
        assertThat(old.result(unanswered.propose(leading)))
                .isInstanceOf(SessionResult.Unknown.class);
        old.result(leading.export(FILE));
        RaftNode<SessionAnswer<Integer>> other = nodes.get((int) id % 3);
        for (int i = 0; i < 5; i++) {
            session(other);
        }
        Session<Integer> later = session(other);

        Journal journal = new Journal();
        RaftNode<SessionAnswer<Integer>> node = startFrom(old.disk(id), sessions(journal));
        List<Long> newIds = LongStream.range(0, 10).mapToObj(_ -> session(node).id()).toList();

        assertThat(journal.lines()).containsExactly("once");
        assertThat(old.result(unanswered.propose(node))).isEqualTo(new SessionResult.Applied<>(1));
        assertThat(old.result(exported.call(Bytes.utf8("next")).propose(node)))
                .isEqualTo(new SessionResult.Applied<>(2));
        assertThat(newIds).allMatch(one -> one > later.id());
        assertThat(old.result(later.call(Bytes.utf8("late")).propose(node)))
                .isInstanceOf(SessionResult.Expired.class);
    }

    @Test
    void groupsFromOneExportHaveDifferentIndexes() throws IOException {
        write("a");
        export(leader);
        long first = startFrom(old.disk(leader).copy(), new Journal()).status().applied();
        long second = startFrom(old.disk(leader).copy(), new Journal()).status().applied();
        assertThat(Math.abs(first - second)).isGreaterThan(1_000_000);
    }

    @Test
    void exportIsRefusedByItsOwnClusterAndForSeveralMembers() throws IOException {
        write("a");
        export(leader);
        assertThatThrownBy(() -> old.running(leader).host().startFrom(FILE,
                GroupConfig.builder(2, GroupStart.NEW, List.of(new Member(leader, List.of())))
                        .limits(Cluster.LIMITS).build(),
                new Journal())).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("both have cluster ID 7");

        RaftHost host = open(new LoopbackHub(), 1, old.disk(leader));
        assertThatThrownBy(() -> host.startFrom(FILE, config(GroupStart.NEW, 1, 2), new Journal()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("with one member, but GroupConfig.members has 2");
        host.startFrom(FILE, config(GroupStart.NEW, 1), new Journal());
        assertThatThrownBy(() -> host.startFrom(FILE, config(GroupStart.NEW, 1), new Journal()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("already exists");
    }

    @Test
    void damageAnywhereInTheFileIsFoundBeforeTheStateChanges() throws IOException {
        loseMajority();
        export(survivor);
        MemoryDisk disk = old.disk(survivor).copy();
        RaftHost host = open(new LoopbackHub(), 1, disk);
        Journal journal = new Journal();
        for (long offset = 0; offset < content(disk).limit(); offset++) {
            disk.flipBit(FILE, offset, 3);
            assertThatThrownBy(() -> host.startFrom(FILE, config(GroupStart.NEW, 1), journal))
                    .isInstanceOf(IOException.class).hasMessageContaining(FILE.toString());
            disk.flipBit(FILE, offset, 3);
        }
        assertThat(journal.at()).isEqualTo(AppliedState.NONE);
    }

    @Test
    void fileOfANewerFormatIsRefused() throws IOException {
        write("a");
        export(leader);
        MemoryDisk disk = old.disk(leader).copy();
        ByteBuffer newer = content(disk).putInt(Long.BYTES, 2);
        CRC32C crc = new CRC32C();
        crc.update(newer.slice(0, newer.limit() - Integer.BYTES));
        try (DiskFile file = disk.open(FILE)) {
            file.write(newer.putInt(newer.limit() - Integer.BYTES, (int) crc.getValue()), 0);
        }
        assertThatThrownBy(() -> startFrom(disk, new Journal())).isInstanceOf(IOException.class)
                .hasMessageContaining("has format version 2, but this program reads version 1");
    }

    @Test
    void failedExportKeepsTheEarlierFileAndTheGroup() throws IOException {
        write("a");
        export(leader);
        ByteBuffer earlier = content(old.disk(leader));
        write("b");
        old.loops.runFor(Duration.ofSeconds(1));

        old.disk(leader).failForces(1);
        assertThatThrownBy(() -> export(leader)).hasCauseInstanceOf(IOException.class);

        assertThat(content(old.disk(leader))).isEqualTo(earlier);
        assertThat(old.disk(leader).list(Path.of("/member"))).containsExactly("export");
        write("c");
    }

    @Test
    void exportIsDurableWhenItsFutureCompletes() throws IOException {
        write("a");
        export(leader);
        Journal journal = new Journal();
        startFrom(old.disk(leader).afterCrash(), journal);
        assertThat(journal.lines()).containsExactly("a");
    }

    @Test
    void memberWithoutStateAndStoppedGroupRefuseTheExport() throws IOException {
        old.start(4, GroupStart.JOIN);
        assertThatThrownBy(() -> export(4)).hasMessageContaining("has no state yet");
        old.result(old.node(leader).stop());
        assertThatThrownBy(() -> export(leader)).hasMessageContaining("has stopped");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callCanBeRepeatedAfterACrashAtAnyPoint(boolean isPersistent) throws IOException {
        loseMajority();
        export(survivor);
        int crashes = 0;
        for (Tear tear : TEARS) {
            for (int operation = 1; crashesAndRecovers(operation, tear,
                    isPersistent); operation++) {
                crashes++;
            }
        }
        assertThat(crashes).isGreaterThan(5 * TEARS.size());
    }

    private boolean crashesAndRecovers(int operation, Tear tear, boolean isPersistent)
            throws IOException {
        MemoryDisk disk = old.disk(survivor).copy();
        RaftHost host = open(new LoopbackHub(), 1, disk);
        Journal journal = journal(isPersistent);
        disk.crashAt(disk.operations() + operation);
        try {
            host.startFrom(FILE, config(GroupStart.NEW, 1), journal);
        } catch (IOException crashed) {
            assertThat(disk.isCrashed()).as("%s", crashed).isTrue();
        }
        boolean isCrashed = disk.isCrashed();
        disk.crash();
        old.result(host.closeAsync());
        disk.restart(tear);

        journal = isPersistent ? journal : new Journal();
        RaftHost again = open(new LoopbackHub(), 1, disk);
        try {
            again.startFrom(FILE, config(GroupStart.NEW, 1), journal);
            assertThat(isCrashed).as("a group that had begun begins again").isTrue();
        } catch (IllegalArgumentException begun) {
            assertThat(begun).hasMessageContaining("already exists");
            again.start(config(GroupStart.NEW, 1), journal);
        }
        assertThat(journal.lines()).as("crash at %s", operation).isEqualTo(acknowledged);
        old.result(again.closeAsync());
        return isCrashed;
    }

    /** The leader acknowledges a last write, and dies with the third member before the survivor hears of the commit. */
    private void loseMajority() {
        for (int i = 0; i < 8; i++) {
            write("write " + i);
        }
        old.crash(third);
        old.loops.runFor(Duration.ofMillis(200));
        long known = old.node(survivor).status().commit();
        old.loses = parcel -> parcel.message().filter(message -> commit(message) > known)
                .isPresent();
        write("last");
        old.crash(leader);
    }

    private static long commit(Message message) {
        if (message instanceof Message.AppendRequest append) {
            return append.commit();
        }
        return message instanceof Message.Heartbeat heartbeat ? heartbeat.commit() : 0;
    }

    private void write(String line) {
        assertThat(old.propose(leader, line)).isInstanceOf(ProposalResult.Applied.class);
        acknowledged.add(line);
    }

    private GroupExport export(long member) {
        return old.result(old.node(member).export(FILE));
    }

    private static StateMachine<SessionAnswer<Integer>> sessions(Journal journal) {
        return SessionStateMachineTest.machine(journal, SessionLimits.DEFAULT);
    }

    private Session<Integer> session(RaftNode<SessionAnswer<Integer>> node) {
        old.await(() -> node.status().leader() != 0, "a leader");
        return ((SessionOpening.Opened<Integer>) old
                .result(Session.open(node, () -> Instant.EPOCH))).session();
    }

    private <R> RaftNode<R> startFrom(MemoryDisk disk, StateMachine<R> machine) throws IOException {
        return open(new LoopbackHub(), 1, disk).startFrom(FILE, config(GroupStart.NEW, 1), machine);
    }

    private RaftHost open(LoopbackHub hub, long id, MemoryDisk disk) throws IOException {
        return RaftHost.builder(8, id, Path.of("/new")).disk(disk)
                .wal(new WalConfig(1 << 16, 1 << 14, 1 << 15)).network(hub.join(id, wires))
                .loops(old.loops).random(random.split()).open();
    }

    private static GroupConfig config(GroupStart start, long... ids) {
        return builder(start, ids).build();
    }

    private static GroupConfig.Builder builder(GroupStart start, long... ids) {
        return GroupConfig.builder(1, start,
                LongStream.of(ids).mapToObj(id -> new Member(id, List.of())).toList())
                .limits(Cluster.LIMITS);
    }

    private static Journal journal(boolean isPersistent) {
        return isPersistent ? new Journal().keepState() : new Journal();
    }

    private static AppliedState at(long term, long index) {
        return new AppliedState(new EntryId(term, index), ConfState.EMPTY);
    }

    private static ByteBuffer content(MemoryDisk disk) throws IOException {
        try (DiskFile file = disk.open(FILE)) {
            ByteBuffer all = ByteBuffer.allocate((int) file.bytes());
            file.read(all, 0);
            return all.flip();
        }
    }

    /** A journal that also lists the context and the resulting voters of each change of membership. */
    private record Changes(Journal journal, List<String> seen) implements StateMachine<Integer> {
        @Override
        public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
            seen.add(change.context().toUtf8() + " " + result.voters());
            journal.applyConfChange(id, change, result);
        }

        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public AppliedState recover() {
            return AppliedState.NONE;
        }

        @Override
        public void initialize(AppliedState first) {
            journal.initialize(first);
        }

        @Override
        public List<Integer> apply(List<Command> batch) {
            return journal.apply(batch);
        }

        @Override
        public StateSnapshot snapshot() {
            return journal.snapshot();
        }

        @Override
        public void restore(AppliedState at, InputStream in) throws IOException {
            journal.restore(at, in);
        }
    }
}
