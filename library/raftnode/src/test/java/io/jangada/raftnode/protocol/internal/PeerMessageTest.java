// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ProposalsRefused;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.raftnode.wire.internal.MessageTable.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bytes of each message, compared with those of release 0.7.0; and bytes that are no message. */
class PeerMessageTest {
    private static final Map<String, Bytes> RELEASED = stored("c8cd6f95");

    private static final Report REPORT = new Report(new Run(3, -9), new Run(2, 11), new Run(5, 1),
            new GroupSet(Set.of(4L, 7L), true),
            Map.of(1L, new EntryId(2, 3), 4L, new EntryId(5, 6)),
            Map.of(4L, new Report.Loss(8, true)));
    private static final List<HostPort> ADDRESSES = List.of(new HostPort("::1", 2380),
            new HostPort("peer.example", 1));
    private static final PeerMessage REMOVED = new PeerMessage.Removed(-7, 0);
    private static final Report BOUND = new Report(REPORT.run(), REPORT.follows(), REPORT.known(),
            REPORT.asks(), REPORT.durable(), REPORT.losses(), Map.of(1L, 3L), Map.of(), true, true);
    private static final Report WITH_HISTORIES = new Report(REPORT.run(), REPORT.follows(),
            REPORT.known(), REPORT.asks(), REPORT.durable(), REPORT.losses(), BOUND.logIds(),
            Map.of(1L, new HistoryId(-5, true), 4L, HistoryId.OPEN), true, true);
    /** The samples that end with their last known field, so that a later version can add more. */
    private static final List<PeerMessage> EXTENSIBLE = Stream.concat(
            Stream.of(introduction(WITH_HISTORIES), page(WITH_HISTORIES)),
            Stream.of("changeWanted.MOVE", "changeWanted.UPDATE", "reportAnswer.usedGroups",
                    "refused.NO_LEADER", "removedAtIndex", "leaderOffer", "leaderAnswer",
                    "historyWanted", "declaredNew", "superseded", "lineageKnown")
                    .map(name -> Objects.requireNonNull(samples().get(name))))
            .toList();

    @Test
    void eachMessageHasTheBytesOfTheRelease() {
        assertThat(samples()).containsOnlyKeys(RELEASED.keySet())
                .allSatisfy((name, message) -> assertEncoding(message, sample(RELEASED, name)));
        assertThat(tags(RELEASED))
                .containsAll(PeerMessage.Tags.TABLE.kinds().stream().map(Kind::tag).toList());
    }

    /** Release 0.7.0 ignores the bytes after its last field. */
    @Test
    void historyIdsFollowTheFieldsOfTheRelease() {
        Map.of("introduction.bound", introduction(WITH_HISTORIES), "reportPage.bound",
                page(WITH_HISTORIES)).forEach((name, message) -> {
                    Bytes released = sample(RELEASED, name);
                    assertThat(message.encode().slice(0, released.size())).isEqualTo(released);
                    assertThat(PeerMessage.decode(message.encode())).contains(message);
                });
    }

    private static PeerMessage page(Report report) {
        return new ReportPage(9, 2, true, report, Set.of(-1L));
    }

    private static Map<String, PeerMessage> samples() {
        var lineage = new Lineage(new TreeMap<>(Map.of(new Lineage.Recovery(1, 2, -3), true,
                new Lineage.Recovery(4, 5, 6), false)));
        Map<String, PeerMessage> samples = new TreeMap<>();
        samples.put("introduction", introduction(REPORT));
        samples.put("introduction.bound", introduction(BOUND));
        samples.put("reportAnswer", answer(GroupSet.ANY));
        samples.put("reportAnswer.usedGroups", answer(GroupSet.of(Set.of(5L))));
        samples.put("reportPage", page(REPORT));
        samples.put("reportPage.bound", page(BOUND));
        samples.put("pageAnswer", new PageAnswer(new Run(1, 2), 9, true, answer(GroupSet.ANY)));
        samples.put("pagesWanted", new PeerMessage.PagesWanted());
        for (RefusalReason reason : RefusalReason.values()) {
            samples.put("refused." + reason, new ProposalsRefused(7, reason, List.of(9L, -2L)));
        }
        samples.put("removed", new PeerMessage.Removed(-7, 0));
        samples.put("removedAtIndex", new PeerMessage.Removed(-7, 9));
        samples.put("question", new PeerMessage.Question(-5, Bytes.utf8("who")));
        samples.put("answer", new PeerMessage.Answer(-5, Bytes.utf8("me")));
        samples.put("hostHeartbeat", new PeerMessage.HostHeartbeat(250, true,
                new TablePosition(3, 4), new RowChanges(new TablePosition(5, 6), 8, Map.of(1L,
                        Row.ABSENT, 2L, Row.WAITS, 3L, Row.follows(7), 4L, Row.leads(9)))));
        samples.put("leaderOffer",
                new PeerMessage.LeaderOffer(9, 582, 2, true, Map.of(4L, -1, 7L, 3)));
        samples.put("leaderAnswer", new PeerMessage.LeaderAnswer(9, 1, Set.of(4L), Set.of(7L)));
        samples.put("checksumWanted", new PeerMessage.ChecksumWanted(-5, 7, 9, 2));
        samples.put("logEndWanted", new PeerMessage.LogEndWanted(-5, 7));
        samples.put("superseded", new PeerMessage.Superseded(7, 9, lineage));
        samples.put("lineageKnown", new PeerMessage.LineageKnown(new Run(3, -9), 7, lineage));
        for (ChangeRequest.Verb verb : ChangeRequest.Verb.values()) {
            samples.put("changeWanted." + verb,
                    new PeerMessage.ChangeWanted(-5, 7,
                            new ChangeRequest(verb, 3, 4, ADDRESSES, Duration.ofSeconds(9),
                                    verb.hasAttachment() ? Bytes.utf8("rack") : Bytes.EMPTY)));
        }
        samples.put("historyWanted", new PeerMessage.HistoryWanted(-5, 7, 2, List.of(4L, 3L)));
        samples.put("declaredNew",
                new PeerMessage.DeclaredNew(-5, 7, new EntryId(1, 2), new Run(3, -9)));
        return samples;
    }

    private static Introduction introduction(Report report) {
        Skips skips = new Skips(Map.of(1L, Set.of(new EntryId(2, 1), new EntryId(1, 9))),
                Set.of(7L));
        return new Introduction(report, ADDRESSES, 3, GroupSet.of(Set.of(4L)), 1234, skips, true,
                false, new Stalls(true, false, GroupSet.of(Set.of(7L))), 7);
    }

    private static ReportAnswer answer(GroupSet usedGroups) {
        return new ReportAnswer(new Run(3, 9), true, Map.of(1L, new EntryId(7, 8)), Set.of(2L),
                Map.of(1L, new Electorate(9, Set.of(1L, 4L))),
                Map.of(1L, new Binding(new EntryId(7, 8), 6, -3, true)), new Run(4, -2),
                usedGroups);
    }

    @Test
    void onlyIntroductionsOfEarlierReleasesAreTooOld() {
        assertThat(stored("older-introductions")).hasSize(8).allSatisfy(
                (_, bytes) -> assertThat(PeerMessage.decode(bytes)).get()
                        .isInstanceOfSatisfying(Introduction.class,
                                older -> assertThat(older.isTooOld()).isTrue()));
        assertThat(introduction(REPORT).isTooOld()).isFalse();
    }

    /** A leader of release 0.7.0 may still name them. */
    @Test
    void groupsInWhichTheReceiverVotesAreSkipped() {
        assertThat(PeerMessage.decode(sample(stored("c8cd6f95-ignored"), "reportAnswer.voterIn")))
                .contains(answer(GroupSet.ANY));
    }

    @Test
    void tooManyStalledGroupsCountAsAll() {
        assertThat(stallsOf(Stalls.GROUPS_MAX).holdsUp(5_000)).isFalse();
        assertThat(stallsOf(Stalls.GROUPS_MAX + 1).groups()).isEqualTo(GroupSet.ANY);
    }

    private static Stalls stallsOf(int groupCount) {
        return new Stalls(false, false, GroupSet.of(Set.copyOf(numbers(groupCount))));
    }

    @Test
    void fieldsOfALaterVersionAreIgnored() {
        for (PeerMessage message : EXTENSIBLE) {
            assertThat(PeerMessage.decode(message.encode().concat(hex("07ff00"))))
                    .contains(message);
        }
    }

    @Test
    void unknownAndRetiredTagsAreIgnored() {
        List<Integer> known = PeerMessage.Tags.TABLE.kinds().stream().map(Kind::tag).toList();
        IntStream.range(0, 256).filter(tag -> !known.contains(tag)).forEach(
                tag -> assertThat(PeerMessage.decode(withByte(REMOVED.encode(), 0, tag)))
                        .isEmpty());
        assertThat(PeerMessage.Tags.RETIRED).containsOnly(3, 4, 5, 18, 19);
    }

    @Test
    void aRefusalForAnUnknownReasonIsIgnored() {
        Bytes known = refused(RefusalReason.NO_LEADER).encode();
        assertThat(PeerMessage.decode(withByte(known, 1 + Long.BYTES, 6))).isEmpty();
    }

    @Test
    void aTruncatedMessageIsIgnored() {
        for (PeerMessage message : List.of(answer(GroupSet.ANY), refused(RefusalReason.NO_LEADER),
                REMOVED,
                new PeerMessage.Question(1, Bytes.EMPTY), new PeerMessage.Answer(1, Bytes.EMPTY))) {
            assertThat(readablePrefixes(message)).as("%s", message).isEmpty();
        }
    }

    @Test
    void damagedBytesAreIgnoredOrAreAnotherValidMessage() {
        for (PeerMessage message : EXTENSIBLE) {
            Bytes sound = message.encode();
            for (int at = 0; at < sound.size(); at++) {
                for (int value : new int[]{0, 1, 2, 0x7f, 0x80, 0xff}) {
                    PeerMessage.decode(withByte(sound, at, value))
                            .ifPresent(PeerMessageTest::assertFits);
                }
            }
        }
    }

    @Test
    void aRefusalAboveItsLimitIsIgnored() {
        int max = ProposalsRefused.SEQUENCES_MAX;
        assertFits(new ProposalsRefused(7, RefusalReason.DISK_FULL, numbers(max)));
        assertThat(PeerMessage.decode(
                new ProposalsRefused(7, RefusalReason.DISK_FULL, numbers(max + 1)).encode()))
                .isEmpty();
    }

    @Test
    void theLargestIntroductionFitsAndALargerOneIsIgnored() {
        assertFits(introductionOf(GroupSet.COUNT_MAX));
        assertThat(PeerMessage.decode(introductionOf(GroupSet.COUNT_MAX + 1).encode())).isEmpty();
    }

    @Test
    void theLargestPageAndTheLargestAnswerFit() {
        assertFits(new ReportPage(9, 2, true, REPORT.with(byGroup(ReportPage.GROUPS_MAX,
                new GroupReport(EntryId.ZERO, true, new Report.Loss(1, true), 1,
                        HistoryId.OPEN))),
                Set.of(-1L)));
        Set<Long> all = Set.copyOf(numbers(GroupSet.COUNT_MAX));
        int electorateBytes = Integer.BYTES + 3 * Long.BYTES;
        assertFits(new PageAnswer(new Run(1, 2), 9, true,
                new ReportAnswer(Run.NONE, true, byGroup(all.size(), EntryId.ZERO),
                        all,
                        byGroup(ReportAnswer.ELECTORATES_BYTES_MAX / electorateBytes,
                                new Electorate(1, Set.of(1L))),
                        Map.of(), new Run(4, -2), GroupSet.ANY)));
    }

    @Test
    void theLargestQuestionFits() {
        assertFits(new PeerMessage.Question(1,
                Bytes.wrap(new byte[PeerMessage.Question.BODY_BYTES_MAX])));
    }

    @Test
    void aTableRefusesATagThatIsTakenRetiredOrOutOfRange() {
        var first = new Kind<>(1, Long.class, FieldReader::int64);
        for (int tag : new int[]{0, 1, 3, 256}) {
            var second = new Kind<>(tag, Integer.class, FieldReader::int32);
            assertThatThrownBy(() -> new MessageTable<Number>(Set.of(3), List.of(first, second)))
                    .hasMessageStartingWith("message type Integer has the tag " + tag);
        }
    }

    @Test
    void ofMoreGroupsThanFitNoneCountsAsSettled() {
        Set<Long> groups = new TreeSet<>();
        for (long group = 1; group <= GroupSet.COUNT_MAX + 1; group++) {
            groups.add(group);
        }
        GroupSet some = GroupSet.of(groups);
        assertThat(some.named()).hasSize(GroupSet.COUNT_MAX);
        assertThat(some.mayContain(GroupSet.COUNT_MAX + 1)).isTrue();
        groups.remove(1L);
        GroupSet all = GroupSet.of(groups);
        assertThat(all.named()).isEqualTo(groups);
        assertThat(all.mayContain(1)).isFalse();
    }

    @Test
    void aMemberVotesInAGroupThatItNamesAndDoesNotAskAbout() {
        Report report = report(GroupSet.of(Set.of(2L)),
                Map.of(1L, EntryId.ZERO, 2L, EntryId.ZERO, 4L, EntryId.ZERO),
                Map.of(4L, new Report.Loss(1, true)));
        assertThat(List.of(1L, 2L, 3L, 4L)).filteredOn(report::votes).containsExactly(1L);
    }

    private static void assertEncoding(PeerMessage message, Bytes bytes) {
        assertThat(message.encode().toByteArray()).as("%s", message).inHexadecimal()
                .isEqualTo(bytes.toByteArray());
        assertThat(PeerMessage.decode(bytes)).contains(message);
    }

    private static void assertFits(PeerMessage message) {
        assertThat(message.encode().size()).isLessThanOrEqualTo(Network.NOTE_BYTES_MAX);
        assertThat(PeerMessage.decode(message.encode())).contains(message);
    }

    private static List<Integer> readablePrefixes(PeerMessage message) {
        Bytes whole = message.encode();
        return IntStream.range(0, whole.size())
                .filter(size -> PeerMessage.decode(whole.slice(0, size)).isPresent()).boxed()
                .toList();
    }

    /** An introduction with every field filled for so many groups. */
    private static PeerMessage introductionOf(int groups) {
        GroupSet all = GroupSet.of(Set.copyOf(numbers(groups)));
        Map<Long, Set<EntryId>> skipped = byGroup(Skips.GROUPS_MAX,
                numbers(GroupConfig.SKIPPED_ENTRIES_MAX).stream()
                        .map(index -> new EntryId(1, index)).collect(Collectors.toSet()));
        return new Introduction(
                report(all, byGroup(groups, EntryId.ZERO),
                        byGroup(groups, new Report.Loss(1, true))),
                List.of(new HostPort("h".repeat(255), 65_535)), 1, all, 1,
                new Skips(skipped, skipped.keySet()), true, true, stallsOf(Stalls.GROUPS_MAX), 7);
    }

    private static Report report(GroupSet asks, Map<Long, EntryId> durable,
            Map<Long, Report.Loss> losses) {
        return new Report(new Run(3, 4), Run.NONE, Run.NONE, asks, durable, losses);
    }

    private static PeerMessage refused(RefusalReason reason) {
        return new ProposalsRefused(7, reason, List.of(9L, -2L));
    }

    private static <V> Map<Long, V> byGroup(int groups, V value) {
        return numbers(groups).stream().collect(Collectors.toMap(group -> group, _ -> value));
    }

    private static List<Long> numbers(int count) {
        return LongStream.range(0, count).boxed().toList();
    }

    private static Bytes withByte(Bytes bytes, int at, int value) {
        byte[] changed = bytes.toByteArray();
        changed[at] = (byte) value;
        return Bytes.wrap(changed);
    }

    private static List<Integer> tags(Map<String, Bytes> release) {
        return release.values().stream().map(bytes -> (int) bytes.at(0)).toList();
    }

    private static Bytes sample(Map<String, Bytes> release, String name) {
        return Objects.requireNonNull(release.get(name), name);
    }

    private static Map<String, Bytes> stored(String name) {
        Properties samples = new Properties();
        try (InputStream in = PeerMessageTest.class.getResourceAsStream(name + ".properties")) {
            samples.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return samples.stringPropertyNames().stream()
                .collect(Collectors.toMap(key -> key, key -> hex(samples.getProperty(key))));
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }
}
