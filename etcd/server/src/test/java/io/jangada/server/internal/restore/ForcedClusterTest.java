// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.Command;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.FileDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ForcedClusterTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** Three stopped members that have one key. */
    private Machines threeStopped() throws Exception {
        Machines machines = new Machines(folder, 3);
        machines.serve(0, 1, 2);
        machines.put(0, "a", "committed");
        machines.stop(0, 1, 2);
        return machines;
    }

    private static DataDirectory open(ServerConfig config) throws StartException {
        return DataDirectory.open(config.dataDir(), () -> {
            throw new AssertionError("no member in " + config.dataDir());
        });
    }

    private static DataDirectory.Identity identity(ServerConfig config) throws Exception {
        try (DataDirectory directory = open(config)) {
            return directory.identity();
        }
    }

    /** Appends an entry that the member does not know to be committed. */
    private static void append(ServerConfig config, Function<EntryId, Entry> entry)
            throws Exception {
        DataDirectory.Identity identity = identity(config);
        WalRecovery found = Wal.open(new FileDisk(), config.walDir(), WalConfig.DEFAULT,
                new WalIdentity(identity.clusterId(), identity.memberId()));
        try (Wal wal = found.wal()) {
            WalRecovery.Group log = found.group(DataDirectory.GROUP).orElseThrow();
            wal.append(DataDirectory.GROUP, HardState.EMPTY,
                    List.of(entry.apply(new EntryId(log.hardState().term(), log.lastIndex() + 1))));
            wal.force();
        }
    }

    static void appendPut(ServerConfig config, String key, String value) throws Exception {
        append(config, id -> new Command(id, Bytes.wrap(InternalRaftRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)))
                .build().toByteArray())).entry());
    }

    private static void appendOwnChange(ServerConfig config, ConfChangeTransition transition,
            ConfChangeType type) throws Exception {
        ConfChange change = new ConfChange.V2(transition,
                List.of(new ConfChangeSingle(type, identity(config).memberId())), Bytes.EMPTY);
        append(config, id -> new Entry(id.term(), id.index(), change.entryType(),
                ConfChangeCodec.encode(change)));
    }

    @Tag("thorough")
    @Test
    void survivorKeepsItsIdsAndItsWholeLogAndTheOthersStop() throws Exception {
        try (Machines machines = threeStopped()) {
            DataDirectory.Identity before = identity(machines.config(0));
            appendPut(machines.config(0), "b", "uncommitted");

            ForcedCluster.begin(machines.config(0));
            machines.serve(0);

            assertThat(machines.values(0)).containsExactly("committed", "uncommitted");
            MemberListResponse list = machines.memberList(0);
            assertThat(list.getHeader().getClusterId()).isEqualTo(before.clusterId());
            assertThat(list.getMembersList()).extracting(Member::getID)
                    .containsExactly(before.memberId());

            machines.stop(0);
            machines.serve(0);
            machines.start(1).stopped().get(60, TimeUnit.SECONDS);
            machines.put(0, "c", "later");
            assertThat(machines.values(0)).containsExactly("committed", "uncommitted", "later");
        }
    }

    @Tag("thorough")
    @Test
    void forcedClusterGrowsRepairsAWipedSurvivorAndIsForcedAgain() throws Exception {
        try (Machines machines = threeStopped()) {
            ForcedCluster.begin(machines.config(0));
            machines.serve(0);
            machines.wipe(1, 2);
            machines.add(1, 0, false);
            machines.add(2, 0, false);
            machines.put(1, "b", "grown");

            machines.stop(0);
            machines.wipe(0);
            machines.serve(0);
            assertThat(machines.values(0)).containsExactly("committed", "grown");

            machines.stop(0);
            ForcedCluster.begin(machines.config(0));
            machines.serve(0);
            machines.server(1).stopped().get(60, TimeUnit.SECONDS);
            machines.server(2).stopped().get(60, TimeUnit.SECONDS);
            assertThat(machines.values(0)).containsExactly("committed", "grown");
            assertThat(machines.memberList(0).getMembersCount()).isEqualTo(1);
        }
    }

    @Tag("thorough")
    @Test
    void learnerCanBeTheSurvivor() throws Exception {
        try (Machines machines = new Machines(folder, 1)) {
            machines.serve(0);
            machines.put(0, "a", "committed");
            machines.add(1, 0, true);
            machines.stop(1, 0);

            ForcedCluster.begin(machines.config(1));
            machines.serve(1);

            assertThat(machines.values(1)).containsExactly("committed");
            assertThat(machines.memberList(1).getMembersList()).extracting(Member::getIsLearner)
                    .containsExactly(false);
        }
    }

    /** Nobody is left who could end the recovery. */
    @Tag("thorough")
    @Test
    void survivorThatWasRecoveringFromALossVotes() throws Exception {
        try (Machines machines = threeStopped()) {
            Wal.setAside(new FileDisk(), machines.config(0).walDir());
            machines.start(0);
            machines.stop(0);

            ForcedCluster.begin(machines.config(0));
            machines.serve(0);
            assertThat(machines.values(0)).containsExactly("committed");
        }
    }

    @Tag("thorough")
    @Test
    void startWithoutTheFlagFinishesAForceThatWasDecided() throws Exception {
        try (Machines machines = threeStopped()) {
            ServerConfig config = machines.config(0);
            appendOwnChange(config, ConfChangeTransition.JOINT_EXPLICIT,
                    ConfChangeType.ADD_LEARNER_NODE);
            try (DataDirectory data = open(config)) {
                data.replace(
                        data.identity().with(data.identity().origin().forced(7)).forcing(true));
            }

            machines.serve(0);

            assertThat(machines.values(0)).containsExactly("committed");
            machines.stop(0);
            assertThat(identity(config).isForcing()).isFalse();
        }
    }

    @Tag("thorough")
    @Test
    void memberThatCannotGoOnAloneIsRefusedAndStaysInItsCluster() throws Exception {
        try (Machines machines = threeStopped()) {
            appendOwnChange(machines.config(0), ConfChangeTransition.AUTO,
                    ConfChangeType.REMOVE_NODE);
            assertRefused(machines.config(0),
                    "is not part of the latest membership in its own log");

            Path one = machines.config(1).dataDir().resolve("member");
            new Quarantine(one, machines.config(1).walDir()).record(Quarantine.Step.DIFFERS,
                    Map.of());
            assertRefused(machines.config(1), "is not reliable");

            Files.move(machines.config(2).walDir(), folder.resolve("elsewhere"));
            assertRefused(machines.config(2), "the member has no log in");
            assertThat(machines.config(2).walDir()).doesNotExist();
        }
    }

    private static void assertRefused(ServerConfig config, String reason) throws Exception {
        DataDirectory.Identity before = identity(config);
        assertThatThrownBy(() -> ForcedCluster.begin(config)).isInstanceOf(StartException.class)
                .hasMessageStartingWith("cannot force a new cluster: ")
                .hasMessageContaining(reason);
        assertThat(identity(config)).isEqualTo(before);
    }

    /** After damage to its state, the member would install that file, and return to the old cluster's data and members. */
    @Test
    void snapshotFileBeyondTheLogIsSetAside() throws Exception {
        try (Machines machines = new Machines(folder, 1)) {
            machines.serve(0);
            machines.stop(0);
            ServerConfig config = machines.config(0);
            DataDirectory.Identity identity = identity(config);
            Path directory = config.dataDir().resolve("member/snap");
            try (SnapshotStore snapshots = SnapshotStore.open(new FileDisk(), directory,
                    new WalIdentity(identity.clusterId(), identity.memberId()), 1);
                    SnapshotWriter out = snapshots.begin(DataDirectory.GROUP, new EntryId(9, 9_000),
                            ConfState.ofVoters(List.of(1L, 2L)), 0)) {
                out.commit();
            }
            assertThat(directory).isNotEmptyDirectory();

            ForcedCluster.begin(config);

            assertThat(directory).isDirectoryNotContaining("glob:**.snap*");
            assertThat(directory.resolve("set-aside/group-" + DataDirectory.GROUP + ".1.unmatched"))
                    .isDirectoryContaining("glob:**.snap");
        }
    }

    @Test
    void flagMayStayOnForAMemberThatIsAlone() throws Exception {
        try (Machines machines = new Machines(folder, 1)) {
            ForcedCluster.begin(machines.config(0));
            assertThat(folder).isEmptyDirectory();
            machines.serve(0);
            machines.put(0, "a", "first");
            assertThatThrownBy(() -> ForcedCluster.begin(machines.config(0)))
                    .hasMessageContaining("is in use by another process");
            machines.stop(0);

            ForcedCluster.begin(machines.config(0));
            ForcedCluster.begin(machines.config(0));
            machines.serve(0);
            assertThat(machines.values(0)).containsExactly("first");
        }
    }
}
