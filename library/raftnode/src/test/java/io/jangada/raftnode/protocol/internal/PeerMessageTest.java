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
import io.jangada.raftnode.wire.internal.ProtocolVersion;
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

/** The bytes of each message, compared with those of the releases; and bytes that are no message. */
class PeerMessageTest {
    private static final Map<String, Bytes> V1 = released("ebb6afad");
    private static final Map<String, Bytes> V2 = released("33288d1e");
    private static final Map<String, Bytes> V3 = released("11432c9b");
    private static final Map<String, Bytes> V4 = released("3589b6a5");
    /** Only the kinds and fields that version 5 has added. */
    private static final Map<String, Bytes> V5 = released("1b93f9d3");
    /** Only the kinds and fields that version 6 has added. */
    private static final Map<String, Bytes> V6 = released("b4736f4c");

    private static final Report REPORT = new Report(new Run(3, -9), new Run(2, 11), new Run(5, 1),
            new GroupSet(Set.of(4L, 7L), true),
            Map.of(1L, new EntryId(2, 3), 4L, new EntryId(5, 6)),
            Map.of(4L, new Report.Loss(8, true)));
    private static final List<HostPort> ADDRESSES = List.of(new HostPort("::1", 2380),
            new HostPort("peer.example", 1));
    private static final ReportAnswer RECOVERY_ANSWER = new ReportAnswer(new Run(3, 9), true,
            Map.of(1L, new EntryId(7, 8)), Set.of(2L),
            Map.of(1L, new Electorate(9, Set.of(1L, 4L))), Map.of(), Run.NONE, GroupSet.ANY);
    private static final PeerMessage REMOVED = new PeerMessage.Removed(-7, 0);
    private static final Set<Integer> RETIRED_AFTER_V1 = Set.of(3, 4, 5);
    private static final Report BOUND = new Report(REPORT.run(), REPORT.follows(), REPORT.known(),
            REPORT.asks(), REPORT.durable(), REPORT.losses(), Map.of(1L, 3L), true, true);
    /** The kinds to which a later version can add fields. */
    private static final List<PeerMessage> EXTENSIBLE = List.of(new Introduction(BOUND, ADDRESSES,
            3, GroupSet.NONE, 0, Skips.NONE, true, true, true,
            new Stalls(true, false, GroupSet.of(Set.of(7L))), true, 6),
            new PeerMessage.ChangeWanted(-5, 7,
                    new ChangeRequest(ChangeRequest.Verb.MOVE, 3, 4, ADDRESSES,
                            Duration.ofSeconds(9))),
            new PeerMessage.ChangeWanted(-5, 7, new ChangeRequest(ChangeRequest.Verb.UPDATE, 0, 4,
                    ADDRESSES, Duration.ZERO, Bytes.utf8("rack"))),
            new ReportPage(9, 2, true, BOUND, Set.of(-1L)),
            new ReportAnswer(new Run(3, 9), true, RECOVERY_ANSWER.promises(), Set.of(2L),
                    RECOVERY_ANSWER.electorates(),
                    Map.of(1L, new Binding(new EntryId(7, 8), 6, -3, true)), new Run(4, -2),
                    GroupSet.of(Set.of(5L))),
            refused(RefusalReason.NO_LEADER), new PeerMessage.Removed(-7, 9),
            new PeerMessage.LeaderOffer(9, 582, 2, true, Map.of(4L, -1, 7L, 3)),
            new PeerMessage.HistoryWanted(-5, 7, 2, List.of(4L, 3L)),
            new PeerMessage.DeclaredNew(-5, 7, new EntryId(1, 1), new Run(3, -9)),
            new PeerMessage.LeaderAnswer(9, 1, Set.of(4L), Set.of(7L)));
    /** The kinds and fields that version 3 has added. */
    private static final Map<String, PeerMessage> OF_THIRD_VERSION = Map.of(
            "introduction", introduction(true, true),
            "removedAtIndex", new PeerMessage.Removed(-7, 9),
            "hostHeartbeat", new PeerMessage.HostHeartbeat(250, true, new TablePosition(3, 4),
                    new RowChanges(new TablePosition(5, 6), 8, Map.of(1L, Row.ABSENT, 2L, Row.WAITS,
                            3L, Row.follows(7), 4L, Row.leads(9)))),
            "reportPage", new ReportPage(9, 2, true, REPORT, Set.of(-1L)),
            "pageAnswer", new PageAnswer(new Run(1, 2), 9, true, RECOVERY_ANSWER),
            "pagesWanted", new PeerMessage.PagesWanted(),
            "leaderOffer", new PeerMessage.LeaderOffer(9, 582, 2, true, Map.of(4L, -1, 7L, 3)),
            "leaderAnswer", new PeerMessage.LeaderAnswer(9, 1, Set.of(4L), Set.of(7L)));

    @Test
    void messagesOfTheFirstVersionHaveTheBytesOfAllReleases() {
        for (Map<String, Bytes> release : List.of(V1, V2, V3, V4)) {
            assertEncoding(RECOVERY_ANSWER, sample(release, "recoveryAnswer"));
            assertEncoding(REMOVED, sample(release, "removed"));
            for (RefusalReason reason : RefusalReason.values()) {
                assertEncoding(refused(reason), sample(release, "refused." + reason));
            }
        }
    }

    @Test
    void questionsAndAnswersHaveTheBytesOfTheirRelease() {
        for (Map<String, Bytes> release : List.of(V2, V3, V4)) {
            assertEncoding(new PeerMessage.Question(-5, Bytes.utf8("who")),
                    sample(release, "question"));
            assertEncoding(new PeerMessage.Answer(-5, Bytes.utf8("me")), sample(release, "answer"));
        }
    }

    @Test
    void messagesOfTheThirdVersionHaveTheBytesOfTheirRelease() {
        for (Map<String, Bytes> release : List.of(V3, V4)) {
            OF_THIRD_VERSION
                    .forEach((name, message) -> assertEncoding(message, sample(release, name)));
        }
    }

    @Test
    void messagesOfTheFourthVersionHaveTheBytesOfTheirRelease() {
        assertEncoding(new PeerMessage.ChecksumWanted(-5, 7, 9, 2), sample(V4, "checksumWanted"));
        assertEncoding(new PeerMessage.LogEndWanted(-5, 7), sample(V4, "logEndWanted"));
    }

    @Test
    void messagesOfTheFifthVersionHaveTheBytesOfTheirRelease() {
        assertThat(ofFifthVersion()).containsOnlyKeys(V5.keySet())
                .allSatisfy((name, message) -> assertEncoding(message, sample(V5, name)));
    }

    private static Map<String, PeerMessage> ofFifthVersion() {
        var lineage = new Lineage(new TreeMap<>(Map.of(new Lineage.Recovery(1, 2, -3), true,
                new Lineage.Recovery(4, 5, 6), false)));
        Map<String, PeerMessage> samples = new TreeMap<>();
        samples.put("introduction", new Introduction(REPORT, ADDRESSES, 3, GroupSet.NONE, 0,
                Skips.NONE, true, true, true, new Stalls(true, false, GroupSet.of(Set.of(7L))),
                true, 0));
        samples.put("superseded", new PeerMessage.Superseded(7, 9, lineage));
        samples.put("lineageKnown", new PeerMessage.LineageKnown(new Run(3, -9), 7, lineage));
        for (String verb : List.of("ADD_VOTER", "PROMOTE", "REMOVE", "REPLACE", "MOVE")) {
            samples.put("changeWanted." + verb,
                    new PeerMessage.ChangeWanted(-5, 7, new ChangeRequest(
                            ChangeRequest.Verb.valueOf(verb), 3, 4, ADDRESSES,
                            Duration.ofSeconds(9))));
        }
        return samples;
    }

    @Test
    void messagesOfTheSixthVersionHaveTheBytesOfTheirRelease() {
        assertThat(ofSixthVersion()).containsOnlyKeys(V6.keySet())
                .allSatisfy((name, message) -> assertEncoding(message, sample(V6, name)));
    }

    private static Map<String, PeerMessage> ofSixthVersion() {
        Map<String, PeerMessage> samples = new TreeMap<>();
        samples.put("introduction", new Introduction(BOUND, ADDRESSES, 3, GroupSet.NONE, 0,
                Skips.NONE, true, true, true, Stalls.NONE, true, 6));
        samples.put("reportPage", new ReportPage(9, 2, true, BOUND, Set.of(-1L)));
        samples.put("recoveryAnswer", new ReportAnswer(new Run(3, 9), true, Map.of(), Set.of(),
                Map.of(), Map.of(1L, new Binding(new EntryId(7, 8), 6, -3, true)),
                new Run(4, -2), GroupSet.ANY));
        samples.put("historyWanted", new PeerMessage.HistoryWanted(-5, 7, 2, List.of(4L, 3L)));
        samples.put("declaredNew",
                new PeerMessage.DeclaredNew(-5, 7, new EntryId(1, 2), new Run(3, -9)));
        for (String verb : List.of("ADD_LEARNER", "UPDATE")) {
            samples.put("changeWanted." + verb,
                    new PeerMessage.ChangeWanted(-5, 7, new ChangeRequest(
                            ChangeRequest.Verb.valueOf(verb), 0, 4, ADDRESSES, Duration.ZERO,
                            Bytes.utf8("rack"))));
        }
        return samples;
    }

    @Test
    void senderOfAnAnswerFollowsTheBytesOfEarlierReleases() {
        ReportAnswer old = RECOVERY_ANSWER;
        assertEncoding(
                new ReportAnswer(old.known(), old.isAlive(), old.promises(), 
                        old.strangerIn(), old.electorates(), Map.of(), new Run(4, 2), GroupSet.ANY),
                sample(V4, "recoveryAnswer")
                        .concat(hex("00000000" + "0000000000000004" + "0000000000000002")));
    }

    @Test
    void stallsKeepTheFieldsOfTheFourthVersion() {
        var disk = (Introduction) decodeAndAssertPrefix(sample(V4, "stalled.disk"));
        var apply = (Introduction) decodeAndAssertPrefix(sample(V4, "stalled.apply"));

        assertThat(disk.stalls()).returns(true, Stalls::disk).returns(false, Stalls::apply);
        assertThat(apply.stalls()).returns(false, Stalls::disk).returns(true, Stalls::apply);
    }

    @Test
    void supersededKeepsTheFieldsOfTheFourthVersion() {
        var superseded = (PeerMessage.Superseded) decodeAndAssertPrefix(sample(V4, "superseded"));

        assertThat(superseded.group()).isEqualTo(7);
        assertThat(superseded.term()).isEqualTo(1_750_000_000_002L)
                .matches(Generations::isRecovered);
    }

    @Test
    void anIntroductionBeginsWithTheBytesOfEachRelease() {
        assertEncoding(introduction(true, false), sample(V2, "introduction").concat(hex("010000")));
        assertEncoding(introduction(false, true), sample(V2, "introduction").concat(hex("000101")));
        assertThat(introduction(true, true).encode().toByteArray())
                .startsWith(sample(V1, "introduction").toByteArray());
    }

    @Test
    void stalledGroupsFollowTheFlagsOfTheFourthVersion() {
        Bytes healthy = introductionWith(Stalls.NONE).encode();

        assertEncoding(introductionWith(new Stalls(false, true, GroupSet.NONE)),
                healthy.concat(hex("0001")));
        assertEncoding(introductionWith(new Stalls(false, false, GroupSet.of(Set.of(7L)))),
                healthy.concat(hex("0000" + "00" + "00000001" + "0000000000000007")));
    }

    @Test
    void takesChangesFollowsStallsThatAreWrittenInFull() {
        assertEncoding(
                new Introduction(REPORT, ADDRESSES, 3, GroupSet.NONE, 0, Skips.NONE, true, true,
                        true, Stalls.NONE, true, 0),
                introductionWith(Stalls.NONE).encode().concat(hex("0000" + "0000000000" + "01")));
    }

    @Test
    void tooManyStalledGroupsCountAsAll() {
        assertThat(stallsOf(Stalls.GROUPS_MAX).holdsUp(5_000)).isFalse();
        assertThat(stallsOf(Stalls.GROUPS_MAX + 1).groups()).isEqualTo(GroupSet.ANY);
    }

    private static Stalls stallsOf(int groupCount) {
        return new Stalls(false, false, GroupSet.of(Set.copyOf(numbers(groupCount))));
    }

    private static Introduction introductionWith(Stalls stalls) {
        return new Introduction(REPORT, ADDRESSES, 3, GroupSet.NONE, 0, Skips.NONE, true, true,
                true, stalls, false, 0);
    }

    @Test
    void fieldsThatAReleaseDoesNotSendGetTheirDefaults() {
        assertThat(PeerMessage.decode(sample(V2, "introduction")))
                .contains(introduction(false, false));
        assertThat(PeerMessage.decode(sample(V1, "introduction"))).contains(
                new Introduction(REPORT, ADDRESSES, 3, GroupSet.NONE, 0, Skips.NONE, false, false,
                        false, Stalls.NONE, false, 0));
    }

    @Test
    void theTableNamesTheFirstReleaseThatSentEachTag() {
        for (Kind<?> kind : PeerMessage.Tags.TABLE.kinds()) {
            assertThat(tags(V1).contains(kind.tag())).as("%s in V1", kind.type())
                    .isEqualTo(kind.since() == ProtocolVersion.V1);
            assertThat(tags(V2).contains(kind.tag())).as("%s in V2", kind.type())
                    .isEqualTo(kind.since().compareTo(ProtocolVersion.V2) <= 0);
            assertThat(tags(V3).contains(kind.tag())).as("%s in V3", kind.type())
                    .isEqualTo(kind.since().compareTo(ProtocolVersion.V3) <= 0);
            assertThat(tags(V4).contains(kind.tag())).as("%s in V4", kind.type())
                    .isEqualTo(kind.since().compareTo(ProtocolVersion.V4) <= 0);
            assertThat(tags(V4).contains(kind.tag()) || tags(V5).contains(kind.tag()))
                    .as("%s in V5", kind.type())
                    .isEqualTo(kind.since().compareTo(ProtocolVersion.V5) <= 0);
            assertThat(Stream.of(V4, V5, V6).anyMatch(added -> tags(added).contains(kind.tag())))
                    .as("%s in V6", kind.type())
                    .isEqualTo(kind.since().compareTo(ProtocolVersion.V6) <= 0);
        }
        assertThat(tags(V1)).filteredOn(tag -> !tags(V2).contains(tag))
                .hasSameElementsAs(RETIRED_AFTER_V1).isSubsetOf(PeerMessage.Tags.RETIRED);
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
        for (int tag : RETIRED_AFTER_V1) {
            assertThat(PeerMessage.decode(sample(V1, "retired." + tag))).isEmpty();
        }
        assertThat(PeerMessage.Tags.RETIRED).filteredOn(tag -> !RETIRED_AFTER_V1.contains(tag))
                .containsOnly(18, 19);
    }

    @Test
    void aRefusalForAnUnknownReasonIsIgnored() {
        Bytes known = refused(RefusalReason.NO_LEADER).encode();
        assertThat(PeerMessage.decode(withByte(known, 1 + Long.BYTES, 6))).isEmpty();
    }

    @Test
    void aTruncatedMessageIsIgnored() {
        for (PeerMessage message : List.of(RECOVERY_ANSWER, refused(RefusalReason.NO_LEADER),
                REMOVED,
                new PeerMessage.Question(1, Bytes.EMPTY), new PeerMessage.Answer(1, Bytes.EMPTY))) {
            assertThat(readablePrefixes(message)).as("%s", message).isEmpty();
        }
    }

    @Test
    void anIntroductionMayEndOnlyBeforeAnAddedField() {
        int fullDisks = sample(V1, "introduction").size();
        int wallMillis = fullDisks + 1 + Integer.BYTES + Long.BYTES;
        int skips = wallMillis + Long.BYTES;
        int keepsUp = sample(V2, "introduction").size();
        assertThat(readablePrefixes(introduction(true, true)))
                .containsExactly(fullDisks, wallMillis, skips, keepsUp, keepsUp + 1, keepsUp + 2);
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
                new GroupReport(EntryId.ZERO, true, new Report.Loss(1, true), 1))), Set.of(-1L)));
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
        var first = new Kind<>(1, ProtocolVersion.V1, Long.class, FieldReader::int64);
        for (int tag : new int[]{0, 1, 3, 256}) {
            var second = new Kind<>(tag, ProtocolVersion.V1, Integer.class, FieldReader::int32);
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

    /** Asserts that this build encodes the message with the {@code released} bytes first. A release ignores the rest. */
    private static PeerMessage decodeAndAssertPrefix(Bytes released) {
        PeerMessage message = PeerMessage.decode(released).orElseThrow();
        assertThat(message.encode().toByteArray()).startsWith(released.toByteArray());
        return message;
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

    private static PeerMessage introduction(boolean keepsUp, boolean isLazy) {
        Skips skips = new Skips(Map.of(1L, Set.of(new EntryId(2, 1), new EntryId(1, 9))),
                Set.of(7L));
        return new Introduction(REPORT, ADDRESSES, 3, GroupSet.of(Set.of(4L)), 1234, skips, keepsUp,
                isLazy, isLazy, Stalls.NONE, false, 0);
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
                new Skips(skipped, skipped.keySet()), true, true, true,
                stallsOf(Stalls.GROUPS_MAX), true, 6);
    }

    private static Report report(GroupSet asks, Map<Long, EntryId> durable,
            Map<Long, Report.Loss> losses) {
        return new Report(new Run(3, 4), Run.NONE, Run.NONE, asks, durable, losses);
    }

    private static PeerMessage refused(RefusalReason reason) {
        return new ProposalsRefused(7, reason, List.of(9L, -2L));
    }

    private static <V> Map<Long, V> byGroup(int groups, V value) {
        return numbers(groups).stream().collect(Collectors.toMap(group -> group, group -> value));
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

    private static Map<String, Bytes> released(String release) {
        Properties samples = new Properties();
        try (InputStream in = PeerMessageTest.class.getResourceAsStream(release + ".properties")) {
            samples.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return samples.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, name -> hex(samples.getProperty(name))));
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }
}
