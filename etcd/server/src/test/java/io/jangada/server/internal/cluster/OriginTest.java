// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tcp.Admission;
import io.jangada.raft.model.Bytes;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginTest {
    private static final SnapshotStatus FILE = new SnapshotStatus(0xfedc_ba98L, 57, 9, 4096, 0, "");

    private final Random random = new Random(1);

    /** A member's data directory, which has been started. */
    private final class Directory {
        private final long id;
        private Origin origin;

        Directory(long id, Origin origin) {
            this.id = id;
            this.origin = origin.entered(id, random.nextLong());
        }

        Origin.Meeting meets(Directory peer) {
            Origin.Meeting meeting = origin.meet(id, peer.id, peer.origin, random.nextLong());
            if (meeting instanceof Origin.Agreed(Origin next)) {
                origin = next;
            } else if (meeting instanceof Origin.Waiting(Origin next)) {
                origin = next;
            }
            return meeting;
        }

        boolean dials(Directory peer) {
            return peer.meets(this) instanceof Origin.Agreed
                    && meets(peer) instanceof Origin.Agreed;
        }
    }

    private static Origin restored(SnapshotStatus file, RevisionBump bump, int members) {
        return Origin.restored(file, bump, LongStream.rangeClosed(1, members).boxed().toList());
    }

    private Directory restored(long id, int members) {
        return new Directory(id, restored(FILE, RevisionBump.NONE, members));
    }

    /** etcd's log ends with an entry of {@code term}. */
    private Directory imported(long id, long term, Long... voters) {
        return new Directory(id, Origin.imported(new EtcdLog(1, id, term, 0, 0, 0, List.of()), term,
                voters.length == 0 ? List.of(1L, 2L, 3L) : List.of(voters), random.nextLong()));
    }

    @Test
    void membersOfOneRestoreConnectAlsoIfOneComesLate() {
        Directory one = restored(1, 3);
        assertThat(one.dials(restored(2, 3))).isTrue();
        assertThat(restored(3, 3).dials(one)).isTrue();
    }

    @Test
    void oldAndRestoredMemberGiveTheSameReason() {
        Directory old = new Directory(3, Origin.PLAIN);
        Directory one = restored(1, 3);
        assertThat(one.meets(old)).isEqualTo(old.meets(one)).isInstanceOfSatisfying(
                Origin.Refused.class, refused -> assertThat(refused.reason()).startsWith(
                        "members 1 and 3 belong to different clusters: the first was restored from"
                                + " the snapshot with hash fedcba98 at revision 57, the second was"
                                + " not restored;"));
    }

    @Test
    void anotherFileOrBumpIsAnotherCluster() {
        Directory one = new Directory(1, restored(FILE, new RevisionBump(5, true), 3));
        for (Origin other : List.of(restored(FILE, new RevisionBump(6, true), 3),
                restored(FILE, new RevisionBump(5, false), 3),
                restored(new SnapshotStatus(1, 57, 9, 4096, 0, ""), new RevisionBump(5, true), 3),
                restored(new SnapshotStatus(FILE.hash(), 58, 9, 4096, 0, ""),
                        new RevisionBump(5, true),
                        3))) {
            assertThat(one.meets(new Directory(2, other))).isInstanceOf(Origin.Refused.class);
        }
    }

    @Test
    void memberThatIsRestoredAgainIsRefused() {
        Directory one = restored(1, 3);
        assertThat(restored(2, 3).dials(one)).isTrue();
        assertThat(one.meets(restored(2, 3))).isInstanceOfSatisfying(Origin.Refused.class,
                refused -> assertThat(refused.reason()).startsWith(
                        "members 1 and 2 belong to different restores of the same snapshot"));
    }

    /** Members meet at random. Some of them are empty, and take the origin from a peer. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void membersThatHadAConnectionInDifferentRestoresNeverConnect(long seed) {
        random.setSeed(seed);
        int pairs = 0;
        for (int round = 0; round < 300; round++) {
            int members = 2 + random.nextInt(6);
            List<Directory> first = connected(members);
            List<Directory> second = connected(members);
            for (Directory old : first) {
                for (Directory next : second) {
                    assertThat(old.meets(next)).as("seed %s round %s", seed, round)
                            .isInstanceOf(Origin.Refused.class);
                    pairs++;
                }
            }
        }
        assertThat(pairs).isGreaterThan(1_000);
    }

    private List<Directory> connected(int members) {
        List<Directory> all = LongStream.rangeClosed(1, members)
                .mapToObj(id -> id == 2 && random.nextBoolean()
                        ? new Directory(id, Origin.UNDECIDED)
                        : restored(id, members))
                .toList();
        List<Directory> connected = new ArrayList<>();
        for (int left = random.nextInt(3 * members); left > 0; left--) {
            Directory from = all.get(random.nextInt(members));
            Directory to = all.get(random.nextInt(members));
            if (from.id != to.id && from.dials(to)) {
                connected.addAll(List.of(from, to));
            }
        }
        return connected;
    }

    @Test
    void twoOfFiveWaitForAThird() {
        Directory one = restored(1, 5);
        Directory two = restored(2, 5);
        assertThat(one.meets(two)).isInstanceOf(Origin.Waiting.class);
        assertThat(restored(3, 5).dials(one)).isTrue();
        assertThat(two.dials(one)).isTrue();
    }

    @Test
    void wipedFounderTakesTheOriginFromAPeerThatNeverMetIt() {
        Directory one = restored(1, 3);
        Directory two = restored(2, 3);
        assertThat(one.dials(two) && restored(3, 3).dials(one)).isTrue();

        Directory wiped = new Directory(3, Origin.UNDECIDED);
        assertThat(wiped.dials(two)).isTrue();
        assertThat(wiped.dials(one)).isTrue();
    }

    @Test
    void emptyMemberCompletesAMajorityOfFounders() {
        assertThat(restored(1, 3).dials(new Directory(2, Origin.UNDECIDED))).isTrue();
    }

    @Test
    void emptyMembersBeginAPlainCluster() {
        Directory one = new Directory(1, Origin.UNDECIDED);
        Directory two = new Directory(2, Origin.UNDECIDED);
        assertThat(one.dials(two)).isTrue();
        assertThat(List.of(one.origin, two.origin)).containsOnly(Origin.PLAIN);
    }

    @Test
    void forcedMemberRemovesOnlyTheMembersOfItsFormerCluster() {
        Directory one = restored(1, 3);
        Directory two = restored(2, 3);
        assertThat(one.dials(two)).isTrue();
        one.origin = one.origin.forced(7);

        assertThat(one.meets(two)).isInstanceOf(Origin.Superseded.class);
        assertThat(two.meets(one)).isInstanceOf(Origin.Refused.class);
        for (Directory other : List.of(restored(2, 3), new Directory(2, Origin.PLAIN),
                new Directory(2, two.origin.forced(8)))) {
            assertThat(one.meets(other)).isInstanceOf(Origin.Refused.class);
        }
        assertThat(new Directory(9, Origin.UNDECIDED).dials(one)).isTrue();
    }

    @Test
    void restoredMemberThatHasMetNobodyCanBeForced() {
        Directory one = new Directory(1, restored(1, 5).origin.forced(7));
        assertThat(new Directory(9, Origin.UNDECIDED).dials(one)).isTrue();
    }

    @Test
    void originOfAnyClusterFitsIntoAHandshake() {
        Origin largest = restored(FILE, new RevisionBump(1L << 60, true), 100).entered(1, 5);
        assertThat(largest.encode()).isEqualTo(
                restored(FILE, new RevisionBump(1L << 60, true), Founders.COUNT_MAX).entered(1, 5)
                        .encode());
        assertThat(largest.encode().size()).isLessThanOrEqualTo(Admission.CREDENTIAL_BYTES_MAX);
    }

    @Test
    void encodingIsReadBackAndAnyOtherIsUnknown() {
        Origin forced = restored(1, 3).origin.forced(-1);
        for (Origin origin : List.of(Origin.PLAIN, Origin.UNDECIDED, Origin.PLAIN.forced(3),
                forced, imported(1, 5).origin, imported(1, 5).origin.forced(3))) {
            assertThat(Origin.decode(origin.encode())).contains(origin);
        }
        byte[] bytes = forced.encode().toByteArray();
        assertThat(Origin.decode(Bytes.wrap(Arrays.copyOf(bytes, bytes.length - 1)))).isEmpty();
        bytes[0] = 3;
        assertThat(Origin.decode(Bytes.wrap(bytes))).isEmpty();
    }

    /** The ways to begin a history in ADR 14. */
    enum Way {
        EMPTY, RESTORE, RESTORE_WITH_A_BUMP, RESTORE_OF_ANOTHER_FILE, IMPORT, IMPORT_AFTER_ETCD_WENT_ON
    }

    /** Each way also comes forced. The two clusters share only the founder 2. */
    @ParameterizedTest
    @EnumSource(Way.class)
    void membersOfTwoHistoriesNeverConnect(Way first) {
        for (Way second : Way.values()) {
            for (int forcedCount = 0; forcedCount <= 2; forcedCount++) {
                Directory one = connected(first, 1, forcedCount >= 1);
                Directory three = connected(second, 3, forcedCount == 2);
                boolean arePlain = first == Way.EMPTY && second == Way.EMPTY && forcedCount == 0;
                assertThat(List.of(one.meets(three), three.meets(one)))
                        .as("%s and %s, %s of them forced", first, second, forcedCount)
                        .allMatch(meeting -> arePlain != (meeting instanceof Origin.Refused
                                || meeting instanceof Origin.Superseded));
            }
        }
    }

    private Directory connected(Way way, long id, boolean isForced) {
        Directory member = begun(way, id);
        assertThat(member.dials(begun(way, 2))).isTrue();
        return isForced ? new Directory(id, member.origin.forced(random.nextLong())) : member;
    }

    private Directory begun(Way way, long id) {
        return switch (way) {
            case EMPTY -> new Directory(id, Origin.UNDECIDED);
            case RESTORE -> restored(id, 3);
            case RESTORE_WITH_A_BUMP ->
                new Directory(id, restored(FILE, new RevisionBump(5, true), 3));
            case RESTORE_OF_ANOTHER_FILE ->
                new Directory(id,
                        restored(new SnapshotStatus(1, 57, 9, 4096, 0, ""), RevisionBump.NONE, 3));
            case IMPORT -> imported(id, 5);
            case IMPORT_AFTER_ETCD_WENT_ON -> imported(id, 6);
        };
    }

    @Test
    void membersOfOneImportConnectAlthoughEtcdStoppedThemAtDifferentEntries() {
        Directory behind = imported(3, 4, 3L, 4L, 5L);
        assertThat(behind.dials(imported(4, 6, 3L, 4L, 5L))).isTrue();
        assertThat(imported(5, 6, 3L, 4L, 5L).dials(behind)).as("a late founder").isTrue();
        assertThat(imported(6, 2, 1L, 2L, 6L).dials(behind)).as("with an old list").isTrue();
        assertThat(new Directory(4, Origin.UNDECIDED).dials(behind)).as("an emptied one").isTrue();
    }

    @Test
    void memberThatMissedAnImportAndWentOnWithEtcdIsNoLateFounder() {
        Directory first = connected(Way.IMPORT, 1, false);
        Directory later = imported(3, 6);
        assertThat(first.meets(later)).isEqualTo(later.meets(first))
                .isInstanceOf(Origin.Refused.class);
    }

    /** Otherwise it could form a majority with a founder that lags, and the two would refuse the one with the newest data. */
    @Test
    void emptyMemberCompletesNoImport() {
        Directory behind = imported(1, 4);
        Directory empty = new Directory(2, Origin.UNDECIDED);
        assertThat(empty.meets(behind)).isInstanceOf(Origin.Waiting.class);
        assertThat(imported(3, 6).dials(empty) && behind.dials(empty)).isTrue();
    }
}
