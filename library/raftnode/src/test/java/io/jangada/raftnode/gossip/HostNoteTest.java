// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.Groups;
import io.jangada.raftnode.membership.Electorate;
import io.jangada.raftnode.recovery.Answer;
import io.jangada.raftnode.recovery.Report;
import io.jangada.raftnode.recovery.Run;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Notes survive their encoding; whatever else comes is refused, never an exception. */
class HostNoteTest {
    private static final HostNote INTRODUCTION = new HostNote.Introduction(
            new Report(new Run(3, -9), Run.NONE, new Run(2, 1), new Groups(Set.of(4L, 7L), true),
                    Map.of(1L, new EntryId(2, 3), 4L, new EntryId(5, 6)),
                    Map.of(4L, new Report.Loss(8, true))),
            List.of(new HostPort("::1", 2380), new HostPort("peer.example", 1)), 3,
            new Groups(Set.of(4L), false), Conduct.UNKNOWN, true, true);
    /** What one that is not full says of that; ebb6afad ends before it. */
    private static final int FULL_BYTES = 5;
    /** What one says of its conduct that has nothing to say. */
    private static final int CONDUCT_BYTES = 16;
    /** Whether it keeps up, and whether it is lazy; 33288d1e ends before them. */
    private static final int FLAGS_BYTES = 2;
    private static final HostNote ANSWER = new HostNote.Reply(new Answer(new Run(3, 9), true,
            Map.of(1L, new EntryId(7, 8)), Set.of(1L), Set.of(2L),
            Map.of(1L, new Electorate(9, Set.of(1L, 4L)))));

    private static Report report(Groups asks, Map<Long, EntryId> durable,
            Map<Long, Report.Loss> losses) {
        return new Report(new Run(3, 4), Run.NONE, Run.NONE, asks, durable, losses);
    }

    @Test
    void notesSurviveTheirEncoding() {
        assertThat(HostNote.decode(INTRODUCTION.encode())).contains(INTRODUCTION);
        assertThat(HostNote.decode(ANSWER.encode())).contains(ANSWER);
    }

    /** Members of different versions must understand each other. */
    @Test
    void theEncodingStaysTheSame() {
        assertThat(HexFormat.of().formatHex(INTRODUCTION.encode().toByteArray())).isEqualTo(
                "010000000000000003fffffffffffffff700000000000000000000000000000000010000"
                        + "000200000000000000040000000000000007000000020000000000000001000000000000"
                        + "000200000000000000030000000000000004000000000000000500000000000000060000"
                        + "00010000000000000004000000000000000801000000334a4d4101000000010000000000"
                        + "00000100000002000000033a3a310000094c0000000c706565722e6578616d706c650000"
                        + "000100000000000000020000000000000001000000030000000001000000000000000400"
                        + "000000000000000000000000000000" + "0101");
        assertThat(HexFormat.of().formatHex(ANSWER.encode().toByteArray())).isEqualTo(
                "020000000000000003000000000000000901000000010000000000000001000000000000"
                        + "000700000000000000080000000100000000000000010100000001000000000000000200"
                        + "000001000000000000000100000000000000090000000200000000000000010000000000"
                        + "000004");
    }

    @Test
    void whatALaterVersionSaysBesidesIsPassedOver() {
        for (HostNote note : List.of(INTRODUCTION, ANSWER)) {
            Bytes known = note.encode();
            byte[] longer = new byte[known.size() + 5];
            known.copyTo(longer, 0);
            longer[known.size()] = 7;
            assertThat(HostNote.decode(Bytes.wrap(longer))).contains(note);
        }
    }

    @Test
    void anEarlierVersionHasSaidNothingOfItsDiskAndCountsNeitherAsKeepingUpNorAsLazy() {
        HostNote note = new HostNote.Introduction(
                report(Groups.NONE, Map.of(1L, new EntryId(2, 3)), Map.of()), List.of(), 1,
                Groups.NONE, Conduct.UNKNOWN, false, false);
        Bytes now = note.encode();
        int size = now.size() - FLAGS_BYTES;
        assertThat(HostNote.decode(now.slice(0, size))).contains(note);
        assertThat(HostNote.decode(now.slice(0, size - CONDUCT_BYTES - FULL_BYTES)))
                .contains(note);
    }

    @Test
    void theLargestNoteFits() {
        Map<Long, EntryId> ids = new HashMap<>();
        Map<Long, Report.Loss> losses = new HashMap<>();
        for (long group = 0; group < Groups.COUNT_MAX; group++) {
            ids.put(group, new EntryId(1, 1));
            losses.put(group, new Report.Loss(1, true));
        }
        Groups all = Groups.of(ids.keySet());
        HostNote note = new HostNote.Introduction(report(all, ids, losses),
                List.of(new HostPort("h".repeat(255), 65_535)), 1, all, Conduct.UNKNOWN, true,
                true);
        assertThat(note.encode().size()).isLessThanOrEqualTo(Network.NOTE_BYTES_MAX);
        assertThat(HostNote.decode(note.encode())).contains(note);
    }

    @Test
    void ofMoreGroupsThanFitNoneCountsAsSettled() {
        Set<Long> groups = new TreeSet<>();
        for (long group = 1; group <= Groups.COUNT_MAX + 1; group++) {
            groups.add(group);
        }
        Groups some = Groups.of(groups);
        assertThat(some.named()).hasSize(Groups.COUNT_MAX);
        assertThat(some.mayContain(Groups.COUNT_MAX + 1)).isTrue();
        groups.remove(1L);
        Groups all = Groups.of(groups);
        assertThat(all.named()).isEqualTo(groups);
        assertThat(all.mayContain(1)).isFalse();
    }

    @Test
    void aMemberVotesInAGroupThatItNamesAndDoesNotAskAbout() {
        Report report = report(Groups.of(Set.of(2L)),
                Map.of(1L, EntryId.ZERO, 2L, EntryId.ZERO, 4L, EntryId.ZERO),
                Map.of(4L, new Report.Loss(1, true)));
        assertThat(List.of(1L, 2L, 3L, 4L)).filteredOn(report::votes).containsExactly(1L);
    }

    @Test
    void anythingElseIsNoNote() {
        SplittableRandom random = new SplittableRandom(7);
        for (HostNote note : new HostNote[]{INTRODUCTION, ANSWER}) {
            byte[] sound = note.encode().toByteArray();
            int afterConduct = sound.length - FLAGS_BYTES;
            int beforeConduct = afterConduct - CONDUCT_BYTES;
            int earlier = beforeConduct - FULL_BYTES - Long.BYTES;
            for (int size = 0; size < sound.length; size++) {
                assertThat(HostNote.decode(Bytes.copyOf(sound).slice(0, size)).isPresent())
                        .isEqualTo(note.equals(INTRODUCTION)
                                && (size == earlier || size == beforeConduct
                                        || size >= afterConduct));
            }
            for (int i = 0; i < 20_000; i++) {
                byte[] mutated = sound.clone();
                for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                    mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
                }
                Optional<HostNote> ignored = HostNote.decode(Bytes.wrap(mutated));
            }
        }
    }
}
