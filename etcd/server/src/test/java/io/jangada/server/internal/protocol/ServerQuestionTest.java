// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.TraceStep;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The questions for traces, the console and test connections; {@code LeaderQuestionTest} has those for the leader. The jar of release 0.2.0 has encoded
 * the bytes of the kinds that it knows, and release 0.3.0 has the others.
 */
class ServerQuestionTest {
    private static final Map<String, ServerQuestion> QUESTIONS = Map.of(
            "400100000000000000050000000000000006", new ServerQuestion.TraceSteps(true, 5, 6),
            "43", new ServerQuestion.Figures(),
            "45", new ServerQuestion.ElectionSteps(),
            "46", new ServerQuestion.TryConnections());
    private static final TraceStep FORCED = new TraceStep(TraceStep.Kind.FORCED, 1, 2, "wal", 3);
    private static final TraceStep KNOWN = new TraceStep(TraceStep.Kind.READ_INDEX_KNOWN, 4, 5, "",
            6);
    private static final String STEPS = "040000000000000001000000000000000200000000000000030377616c"
            + "0a00000000000000040000000000000005000000000000000600";

    @Test
    void questionsKeepTheirBytes() {
        QUESTIONS.forEach((bytes, question) -> {
            assertThat(question.encode()).isEqualTo(hex(bytes));
            assertThat(ServerQuestion.decode(hex(bytes))).contains(question);
        });
    }

    @Test
    void fieldsOfALaterVersionAreIgnored() {
        QUESTIONS.forEach((bytes, question) -> assertThat(ServerQuestion.decode(hex(bytes + "07")))
                .contains(question));
    }

    @Test
    void truncatedAndUnknownQuestionsAreIgnored() {
        for (ServerQuestion question : QUESTIONS.values()) {
            Bytes whole = question.encode();
            for (int size = 0; size < whole.size(); size++) {
                assertThat(ServerQuestion.decode(whole.slice(0, size))).isEmpty();
            }
        }
        assertThat(ServerQuestion.decode(hex("ff"))).isEmpty();
    }

    @Test
    void stepsKeepTheirBytes() {
        assertThat(PeerSteps.encode(List.of(FORCED, KNOWN))).isEqualTo(hex(STEPS));
        assertThat(PeerSteps.decode(hex(STEPS))).containsExactly(FORCED, KNOWN);
    }

    @Test
    void unknownAndTruncatedStepsAreLeftOut() {
        assertThat(PeerSteps.decode(hex("ff" + STEPS.substring(2)))).containsExactly(KNOWN);
        assertThat(PeerSteps.decode(hex(STEPS.substring(0, STEPS.length() - 2))))
                .containsExactly(FORCED);
    }

    @Test
    void anAnswerHasAsManyStepsAsFit() {
        int fitting = RaftHost.QUESTION_BYTES_MAX / PeerSteps.encode(List.of(FORCED)).size();
        Bytes answer = PeerSteps.encode(Collections.nCopies(fitting + 1, FORCED));
        assertThat(PeerSteps.decode(answer)).hasSize(fitting);
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }
}
