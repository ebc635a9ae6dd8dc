// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import static io.jangada.raft.model.ConfChangeType.ADD_LEARNER_NODE;
import static io.jangada.raft.model.ConfChangeType.ADD_NODE;
import static io.jangada.raft.model.ConfChangeType.REMOVE_NODE;
import static io.jangada.raft.model.ConfChangeType.UPDATE_NODE;
import static io.jangada.server.internal.etcdfiles.EtcdDirectory.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.membership.Member;
import io.jangada.raft.model.Entry;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.restore.EtcdImport;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the members from directories of etcd 3.5 and 3.6 whose member records are wrong. A member's port is its ID, until it moves. */
class ImportedMembersTest {
    private static final List<Long> NONE = List.of();
    private static final String PROMOTE = "{\"isPromote\":true}";
    private static final String RESTART = "stop etcd with SIGTERM";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @ParameterizedTest
    @CsvSource({"3.5, voter 2:2", "3.6, voter 2:2", "3.7, learner 2:2"})
    void rolesComeFromTheSourceOfThatVersionsRaft(String version, String second) throws Exception {
        assertThat(members(promoted(3).version(version))).containsExactly("voter 1:1", second);
    }

    @ParameterizedTest
    @CsvSource({"3.5, voter 1:9", "3.6, voter 1:1"})
    void peerUrlsComeFromTheSourceOfThatVersion(String version, String member) throws Exception {
        assertThat(members(
                founded(2, voter(1)).version(version).change(UPDATE_NODE, 1, json(1, 9, ""))))
                .containsExactly(member);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5", "3.6"})
    void restoredClusterIgnoresTheRecordsOfTheOldOne(String version) throws Exception {
        StoredCluster cluster = read(etcd(5, voter(1)).version(version).removed(2)
                .confState(List.of(1L), NONE).snapshot(5, List.of(2L, -2L), NONE, store(9, 2, -2)));

        assertThat(cluster.members()).extracting(Member::getID).containsExactly(2L, -2L);
        assertThat(cluster.removed()).doesNotContain(2L);
    }

    @Test
    void confStateOfASnapshotOutranksItsV2Store() throws Exception {
        assertThat(members(etcd(6, voter(1), voter(2), voter(3)).version("3.6")
                .snapshot(5, List.of(1L, 4L), List.of(2L), store(4, 1, 2, 3))
                .change(REMOVE_NODE, 4, "")))
                .containsExactly("voter 1:1", "learner 2:2");
    }

    @Test
    void removalThatTheRecordsMissTakesEffect() throws Exception {
        StoredCluster cluster = read(etcd(6, voter(1), voter(2))
                .snapshot(5, List.of(1L, 2L), NONE, store(9, 1, 2)).change(REMOVE_NODE, 2, ""));

        assertThat(cluster.members()).extracting(Member::getID).containsExactly(1L);
        assertThat(cluster.removed()).containsExactlyInAnyOrder(2L, 9L);
    }

    @Test
    void rejectedChangesHaveNoEffect() throws Exception {
        assertThat(members(etcd(10).snapshot(5, List.of(1L), List.of(2L), store(9, 1, 2))
                .change(ADD_LEARNER_NODE, 3, learner(3)).change(ADD_NODE, 3, PROMOTE)
                .change(ADD_NODE, 9, voter(9)).change(ADD_NODE, 4, json(4, 1, ""))
                .change(UPDATE_NODE, 2, json(2, 1, ""))))
                .containsExactly("voter 1:1", "learner 2:2");
    }

    @Test
    void recordProvesThatASecondLearnerWasAllowed() throws Exception {
        assertThat(members(founded(3, voter(1), learner(2), learner(3)).version("3.6")
                .change(ADD_LEARNER_NODE, 2, learner(2)).change(ADD_LEARNER_NODE, 3, learner(3))))
                .containsExactly("voter 1:1", "learner 2:2", "learner 3:3");
    }

    @Test
    void replacedAndUncommittedChangesHaveNoEffect() throws Exception {
        assertThat(members(promoted(4).logFrom(3).data(ByteString.EMPTY).data(ByteString.EMPTY)
                .change(REMOVE_NODE, 2, "").commitTo(4)))
                .containsExactly("voter 1:1", "learner 2:2");
    }

    @Test
    void appliedChangeCountsAlthoughTheLogLacksItsCommit() throws Exception {
        assertThat(members(promoted(3).commitTo(2))).containsExactly("voter 1:1", "voter 2:2");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void databasesAtAnyIndexReachTheSameMembers(long applied) throws Exception {
        KnownMembers known = known(promoted(applied).change(ADD_LEARNER_NODE, 3, learner(3))
                .change(ADD_LEARNER_NODE, 4, learner(4)).change(UPDATE_NODE, 2, json(2, 9, "")));
        EtcdEntries converter = new EtcdEntries(OneMember.config(folder).build(), known);
        for (Entry entry : EtcdLog.read(folder.resolve("member/wal"), applied).entries()) {
            assertThat(converter.convert(entry, entry.index()).id()).isEqualTo(entry.id());
        }

        assertThat(describe(converter.members())).containsExactly("voter 1:1", "voter 2:9",
                "learner 3:3");
    }

    @Test
    void namesComeFromTheLogOrElseFromTheRecords() throws Exception {
        StoredCluster cluster = read(etcd(7, json(1, 1, ",\"name\":\"restored\""), voter(2))
                .snapshot(5, List.of(1L, 2L), NONE, store(9, 1, 2))
                .data(EtcdDirectory.message(1L, "PUT", "/0/members/2/attributes",
                        "{\"name\":\"joined\"}"))
                .data(ByteString.EMPTY));

        assertThat(cluster.members()).extracting(one -> one.getMemberAttributes().getName())
                .containsExactly("restored", "joined");
    }

    @Test
    void damagedSnapshotIsSkipped() throws Exception {
        EtcdDirectory etcd = promoted(3).snapshot(3, List.of(1L, 2L), NONE, store(9, 1, 2));
        Path file = etcd.snapshotFile(3);
        Files.writeString(file, Files.readString(file, StandardCharsets.ISO_8859_1)
                .replace("127.0.0.1:2", "127.0.0.1:7"), StandardCharsets.ISO_8859_1);

        assertThat(members(etcd)).containsExactly("voter 1:1", "voter 2:2");
    }

    @Test
    void snapshotAboveTheLimitIsRefused() throws Exception {
        EtcdDirectory etcd = promoted(3);
        try (RandomAccessFile file = new RandomAccessFile(etcd.snapshotFile(3).toFile(), "rw")) {
            file.setLength(EtcdSnapFiles.FILE_BYTES_MAX + 1);
        }

        assertThatThrownBy(() -> read(etcd))
                .hasMessageContaining("the limit is " + EtcdSnapFiles.FILE_BYTES_MAX);
    }

    @Test
    void confirmedRecordsReplaceALostSnapshot() throws Exception {
        assertThat(members(etcd(5, voter(1)).confState(List.of(1L), NONE)))
                .containsExactly("voter 1:1");
    }

    @Test
    void unconfirmedRecordsAreRefused() throws Exception {
        assertRefused(etcd(5, voter(1), learner(2)).confState(List.of(1L, 2L), NONE),
                "the voters [1] and learners [2], but no stored Raft configuration confirms");
    }

    @Test
    void logThatContradictsTheConfStateIsRefused() throws Exception {
        assertRefused(promoted(3).confState(List.of(1L), List.of(2L)),
                "according to etcd's log, the members are voters [1, 2] and learners [], but etcd's database lists voters"
                        + " [1] and learners [2]");
    }

    @Test
    void shortLogThatAgreesWithTheRecordsIsAccepted() throws Exception {
        assertThat(members(founded(2, voter(1)))).containsExactly("voter 1:1");
    }

    @Test
    void shortLogThatContradictsTheRecordsIsRefused() throws Exception {
        assertRefused(founded(2, json(1, 9, "")), "etcd's log ends before the applied index 2",
                RESTART);
    }

    @Test
    void shortLogThatContradictsTheConfStateIsRefused() throws Exception {
        assertRefused(founded(2, voter(1), learner(2)).confState(List.of(1L), List.of(2L)),
                "etcd's log ends before the applied index 2", RESTART);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void unappliedPromotionOfAnUpdatedLearnerIsRefused(long applied) throws Exception {
        assertRefused(updated(applied).change(ADD_NODE, 2, PROMOTE), "a promotion of learner 2",
                RESTART);
    }

    @Test
    void snapshotShowsThatALearnerWasUpdated() throws Exception {
        assertRefused(
                etcd(5, voter(1), learner(2)).snapshot(5, List.of(1L), List.of(2L), store(9, 1, 2))
                        .change(ADD_NODE, 2, PROMOTE),
                "a promotion of learner 2", RESTART);
    }

    @Test
    void lostSnapshotMayHideThatALearnerWasUpdated() throws Exception {
        assertRefused(etcd(5, voter(1), learner(2)).confState(List.of(1L), List.of(2L))
                .change(ADD_NODE, 2, PROMOTE), "a promotion of learner 2", RESTART);
    }

    @Test
    void unappliedAdditionBesideAnUpdatedLearnerIsRefused() throws Exception {
        assertRefused(updated(3).change(ADD_LEARNER_NODE, 3, learner(3)),
                "an addition of learner 3", RESTART);
    }

    @Test
    void confStateShowsThatAnUpdatedLearnerWasNotPromoted() throws Exception {
        KnownMembers known = known(
                updated(4).change(ADD_NODE, 2, PROMOTE).confState(List.of(1L), List.of(2L)));

        assertThat(describe(known.cluster().members())).containsExactly("voter 1:1", "learner 2:9");
        assertThat(known.updatedLearners()).containsExactly(2L);
    }

    @Test
    void confStateShowsThatAnUpdatedLearnerWasPromoted() throws Exception {
        KnownMembers known = known(
                updated(4).change(ADD_NODE, 2, PROMOTE).confState(List.of(1L, 2L), NONE));

        assertThat(describe(known.cluster().members())).containsExactly("voter 1:1", "voter 2:9");
        assertThat(known.updatedLearners()).isEmpty();
    }

    @Test
    void promotionOfAnUpdatedLearnerWithoutAConfStateIsRefused() throws Exception {
        assertRefused(updated(4).change(ADD_NODE, 2, PROMOTE), "a promotion of learner 2");
    }

    @Test
    void removedLearnerNoLongerCountsAsUpdated() throws Exception {
        assertThat(known(updated(4).change(REMOVE_NODE, 2, "")).updatedLearners()).isEmpty();
    }

    @Test
    void memberWithoutPeerUrlIsRefused() throws Exception {
        assertRefused(etcd(5, voter(1)).snapshot(5, List.of(1L, 2L), NONE, store(9, 1)),
                "no peer URL for member 2");
    }

    @Tag("slow")
    @Test
    void importedMemberServesWithoutTheFormerMembers() throws Exception {
        try (OneMember member = OneMember
                .start(founded(1, voter(1), voter(2)).removed(1).write())) {
            assertThat(ClusterGrpc.newBlockingStub(member.channel())
                    .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                    .getMembersCount()).isEqualTo(1);
        }
    }

    private void assertRefused(EtcdDirectory etcd, String why) throws Exception {
        assertRefused(etcd, why, "jangada snapshot restore");
    }

    private void assertRefused(EtcdDirectory etcd, String why, String remedy) throws Exception {
        ServerConfig config = OneMember.config(etcd.write()).build();
        assertThatThrownBy(() -> EtcdImport.check(config)).hasMessageContaining(why);
        assertThatThrownBy(() -> EtcdImport.run(config)).isInstanceOf(StartException.class)
                .hasMessageContainingAll(why, remedy);
        assertThat(folder).isDirectoryNotContaining(file -> !file.endsWith("member"));
        assertThat(folder.resolve("member/snap/db")).exists();
    }

    private EtcdDirectory etcd(long applied, String... records) {
        return new EtcdDirectory(folder, 1, applied, List.of(records)).version("3.5");
    }

    private EtcdDirectory founded(long applied, String... records) {
        return etcd(applied, records).logFrom(1).change(ADD_NODE, 1, voter(1));
    }

    /** Entry 3 promotes member 2, whose record stays a learner's. */
    private EtcdDirectory promoted(long applied) {
        return founded(applied, voter(1), learner(2)).change(ADD_LEARNER_NODE, 2, learner(2))
                .change(ADD_NODE, 2, PROMOTE);
    }

    /** Entry 3 updates the peer URL of learner 2. */
    private EtcdDirectory updated(long applied) {
        return founded(applied, voter(1), learner(2)).change(ADD_LEARNER_NODE, 2, learner(2))
                .change(UPDATE_NODE, 2, json(2, 9, ""));
    }

    private static String voter(int id) {
        return json(id, Math.abs(id), "");
    }

    private static String learner(int id) {
        return json(id, id, ",\"isLearner\":true");
    }

    /** A v2 store with one removed ID. */
    private static String store(int removed, int... voters) {
        Map<String, Object> members = new HashMap<>();
        for (int id : voters) {
            members.put(Long.toHexString(id),
                    node(Map.of("raftAttributes", Map.of("Value", voter(id)))));
        }
        Object cluster = node(Map.of("members", node(members), "removed_members",
                node(Map.of(Long.toHexString(removed), Map.of()))));
        return new Gson().toJson(Map.of("Root", node(Map.of("0", cluster))));
    }

    private static Object node(Map<String, Object> children) {
        return Map.of("Children", children);
    }

    private static StoredCluster read(EtcdDirectory etcd) throws Exception {
        return known(etcd).cluster();
    }

    private static KnownMembers known(EtcdDirectory etcd) throws Exception {
        Path member = etcd.write().resolve("member");
        try (SnapshotFile database = SnapshotFile.open(member.resolve("snap/db"))) {
            return ImportedMembers.read(database.cluster(), member.resolve("snap/db"),
                    member.resolve("wal"));
        }
    }

    private static List<String> members(EtcdDirectory etcd) throws Exception {
        return describe(read(etcd).members());
    }

    private static List<String> describe(List<Member> members) {
        return members.stream()
                .map(one -> (one.getRaftAttributes().getIsLearner() ? "learner " : "voter ")
                        + one.getID()
                        + one.getRaftAttributes().getPeerUrls(0).replace("http://127.0.0.1", ""))
                .toList();
    }
}
