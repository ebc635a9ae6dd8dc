// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.filter.Situation.Fact;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.PeerLog;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member 1 of three voters gets a message from member 2, in term 5. A row lists how the situation differs from a healthy one. */
class MessageFilterTest {
    private static final EntryId LAST = new EntryId(5, 100);
    private static final ConfState THREE = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private static final Entry COMMAND = new Entry(0, 0, EntryType.NORMAL,
            Envelope.seal(2, 1, Bytes.utf8("command")));
    private static final Entry CHANGE = new Entry(0, 0, EntryType.CONF_CHANGE_V2, Bytes.EMPTY);
    private static final Message.InstallSnapshot SNAPSHOT = new Message.InstallSnapshot(2, 1, 5,
            new Snapshot(new EntryId(5, 200), THREE, Bytes.EMPTY));

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
            append          | healthy                          | pass
            append          | later-generation                 | drop other-generation
            append          | ended-generation                 | drop other-generation
            proposal        | later-generation                 | drop other-generation
            read            | later-generation                 | pass
            append          | later-generation ON_ITS_OWN      | drop other-generation
            append          | ON_ITS_OWN SENDER_REFUSED        | drop other-history
            heartbeat       | ON_ITS_OWN                       | drop other-history
            campaign        | ON_ITS_OWN                       | drop other-history
            acknowledgement | ON_ITS_OWN                       | pass
            append          | SENDER_OF_OTHER_HISTORY SENDER_REFUSED | drop other-history
            acknowledgement | SENDER_OF_OTHER_HISTORY          | drop other-history
            pre-vote        | SENDER_OF_OTHER_HISTORY          | drop other-history
            proposal        | SENDER_OF_OTHER_HISTORY          | drop other-history
            append          | SENDER_HISTORY_UNPROVEN          | drop unproven-history
            heartbeat       | SENDER_HISTORY_UNPROVEN          | drop unproven-history
            campaign        | SENDER_HISTORY_UNPROVEN          | drop unproven-history
            acknowledgement | SENDER_HISTORY_UNPROVEN          | pass
            append          | SENDER_REFUSED                   | drop refused-run
            read            | SENDER_REFUSED                   | drop refused-run
            proposal        | ON_ITS_OWN outsider              | drop not-a-member
            read            | ON_ITS_OWN outsider              | drop not-a-member
            proposal        | ON_ITS_OWN                       | pass
            proposal        | outsider                         | pass
            append          | SENDER_MAY_PROVE_LOSS            | drop unproven-history
            heartbeat       | SENDER_MAY_PROVE_LOSS            | drop unproven-history
            first-entries   | SENDER_MAY_PROVE_LOSS empty LIST_CONFIRMED | pass
            acknowledgement | SENDER_MAY_PROVE_LOSS            | pass
            campaign        | LIST_DISPUTED             | drop other-member-list
            pre-vote        | LIST_DISPUTED             | drop other-member-list
            append          | LIST_DISPUTED             | pass
            campaign        | -SENDER_ANSWERED                 | drop not-checked
            vote            | -SENDER_ANSWERED                 | drop not-checked
            pre-vote        | -SENDER_ANSWERED                 | pass
            acknowledgement | asking                           | drop unproven-log
            response        | asking                           | drop unproven-log
            rejection       | asking                           | drop unproven-log
            acknowledgement | replaced                         | drop unproven-log
            pre-vote        | replaced                         | drop unproven-log
            vote            | replaced                         | rewrite unproven-log
            vote            | healthy                          | pass
            campaign        | replaced                         | pass
            append          | replaced                         | pass
            append          | BACKLOGGED                       | drop backlog
            probe           | BACKLOGGED                       | pass
            garbage         | REFUSES_COMMANDS                 | drop unknown-format
            proposal        | REFUSES_COMMANDS                 | drop disk-full
            first-entries   | empty                            | drop unchecked-member-list
            first-entries   | empty SENDER_CONFIRMS_LIST       | pass
            first-entries   | empty SENDER_CONFIRMS_LIST -SENDER_ANSWERED | drop unchecked-member-list
            first-entries   | empty SENDER_DENIES_LIST         | rewrite needs-snapshot
            heartbeat       | HAS_OLD_LOG KEEPS_DATA           | drop awaits-repair
            campaign        | HAS_OLD_LOG KEEPS_DATA           | drop awaits-repair
            heartbeat       | HAS_OLD_LOG KEEPS_DATA ON_ITS_OWN | drop other-history
            first-entries   | HAS_OLD_LOG empty LIST_CONFIRMED | drop awaits-repair
            heartbeat       | HAS_OLD_LOG empty                | rewrite unproven-commit
            append          | AWAITS_SNAPSHOT                  | rewrite needs-snapshot
            heartbeat       | healthy                          | pass
            heartbeat       | empty                            | rewrite unproven-commit
            snapshot        | healthy                          | drop no-snapshot-file
            """)
    void theFirstRuleThatAppliesDecides(String kind, String situation, String expected) {
        Message message = message(kind);

        assertThat(describe(MessageFilter.decide(message, situation(situation)), message))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            healthy          | true  | pass
            healthy          | false | drop misaddressed
            STOPPED          | true  | drop stopped
            SENDER_REFUSED   | true  | drop refused-run
            ON_ITS_OWN       | true  | drop other-history
            SENDER_OF_OTHER_HISTORY | true | drop other-history
            SENDER_HISTORY_UNPROVEN | true | drop unproven-history
            later-generation | true  | drop other-generation
            SENDER_MAY_PROVE_LOSS       | true | drop unproven-history
            SENDER_MAY_PROVE_LOSS empty | true | pass
            """)
    void snapshotNeedsATrustedSender(String situation, boolean isWellAddressed, String expected) {
        assertThat(describe(
                MessageFilter.decideSnapshot(SNAPSHOT, isWellAddressed, situation(situation)),
                SNAPSHOT)).isEqualTo(expected);
    }

    @Test
    void voteOfAReplacedLogStillTellsWhatIsCommitted() {
        assertThat(rewritten(message("vote"), "replaced"))
                .isEqualTo(new Message.VoteResponse(2, 1, 5, false, LAST));
    }

    @Test
    void memberThatAwaitsItsSnapshotTakesNoEntries() {
        assertThat(rewritten(message("append"), "AWAITS_SNAPSHOT")).isEqualTo(message("probe"));
    }

    @Test
    void heartbeatKeepsAllButItsCommitIndex() {
        assertThat(rewritten(message("heartbeat"), "empty"))
                .isEqualTo(new Message.Heartbeat(2, 1, 5, 0, 7));
    }

    @Test
    void changeOfMembersPassesAFullDisk() {
        assertThat(
                rewritten(new Message.Propose(2, 1, List.of(COMMAND, CHANGE)), "REFUSES_COMMANDS"))
                .isEqualTo(new Message.Propose(2, 1, List.of(CHANGE)));
    }

    private static Message rewritten(Message message, String situation) {
        return ((Verdict.Rewrite) MessageFilter.decide(message, situation(situation))).message();
    }

    private static String describe(Verdict verdict, Message sent) {
        return switch (verdict) {
            case Verdict.Pass(Message message) -> message.equals(sent) ? "pass" : "pass " + message;
            case Verdict.Rewrite(Message _, Reason reason) -> "rewrite " + reason.label();
            case Verdict.Drop(Reason reason) -> "drop " + reason.label();
        };
    }

    private static Message message(String kind) {
        return switch (kind) {
            case "append" -> appendAfter(LAST);
            case "first-entries" -> appendAfter(Generations.BOOTSTRAP);
            case "probe" -> new Message.AppendRequest(2, 1, 5, LAST, List.of(), 100);
            case "heartbeat" -> new Message.Heartbeat(2, 1, 5, 100, 7);
            case "snapshot" -> SNAPSHOT;
            case "acknowledgement" -> new Message.AppendResponse(2, 1, 5, 100);
            case "rejection" -> new Message.AppendReject(2, 1, 5, 100, new EntryId(4, 90));
            case "response" -> new Message.HeartbeatResponse(2, 1, 5, 7);
            case "campaign" -> new Message.VoteRequest(2, 1, 5, LAST, false);
            case "vote" -> new Message.VoteResponse(2, 1, 5, true, LAST);
            case "pre-vote" -> new Message.PreVoteResponse(2, 1, 6, true);
            case "read" -> new Message.ReadIndexRequest(2, 1, Bytes.utf8("context"));
            case "proposal" -> new Message.Propose(2, 1, List.of(COMMAND));
            case "garbage" -> new Message.Propose(2, 1,
                    List.of(new Entry(0, 0, EntryType.NORMAL, Bytes.utf8("no envelope"))));
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private static Message appendAfter(EntryId previous) {
        return new Message.AppendRequest(2, 1, 5, previous,
                List.of(new Entry(5, previous.index() + 1, EntryType.NORMAL, Bytes.EMPTY)), 100);
    }

    /* A word in capitals adds a fact, and removes it after a minus. */
    private static Situation situation(String row) {
        List<String> words = List.of(row.split(" ", -1));
        Set<Fact> facts = EnumSet.of(Fact.SENDER_ANSWERED);
        for (String word : words) {
            if (word.startsWith("-")) {
                facts.remove(Fact.valueOf(word.substring(1)));
            } else if (Character.isUpperCase(word.charAt(0))) {
                facts.add(Fact.valueOf(word));
            }
        }
        EntryId last = words.contains("empty") ? Generations.BOOTSTRAP : LAST;
        var terms = new Fence.Terms(words.contains("later-generation") ? 2 : 0,
                words.contains("ended-generation") ? 2 : 0);
        ConfState members = words.contains("outsider") ? ConfState.ofVoters(List.of(1L)) : THREE;
        var log = new PeerLog(2,
                new GroupReport(LAST, words.contains("asking"), null, 0, HistoryId.NONE),
                words.contains("replaced")
                        ? new Binding(new EntryId(5, 40), 40, 77, false)
                        : Binding.NONE);
        return new Situation(terms, AppliedMembership.of(50, members), last, last.index(), log,
                facts);
    }
}
