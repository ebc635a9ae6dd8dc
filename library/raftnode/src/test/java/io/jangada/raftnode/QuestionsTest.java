// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.peers.Questions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Applications ask each other, in virtual time. */
class QuestionsTest {
    private static final Bytes QUESTION = Bytes.utf8("who leads?");
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.of(2);
        cluster.loops.runFor(Duration.ofSeconds(1));
    }

    private RaftHost host(long member) {
        return cluster.running(member).host();
    }

    private CompletableFuture<AskResult> ask() {
        return host(1).ask(2, QUESTION, PATIENCE);
    }

    @Test
    void anAnswerComesBack() {
        host(2).answerWith((from, question, reply) -> reply
                .accept(Bytes.utf8(from + " asks " + question.size())));
        CompletableFuture<AskResult> asked = ask();
        assertThat(cluster.loops.runUntil(asked::isDone, PATIENCE)).isTrue();
        assertThat(asked.join()).isEqualTo(new AskResult.Answered(Bytes.utf8("1 asks 10")));
    }

    @Test
    void unansweredQuestionTimesOutAsUnknown() {
        CompletableFuture<AskResult> asked = ask();
        cluster.loops.runFor(PATIENCE.dividedBy(2));
        assertThat(asked).isNotDone();
        cluster.loops.runFor(PATIENCE);
        assertThat(asked.join()).isEqualTo(new AskResult.Unknown());
    }

    @Test
    void nothingIsAskedWithoutAConnection() {
        assertThat(host(1).ask(9, QUESTION, PATIENCE).join()).isEqualTo(new AskResult.Refused());
    }

    @Test
    void questionsBeyondTheLimitAreRefused() {
        for (int i = 0; i < Questions.OPEN_MAX; i++) {
            assertThat(ask()).isNotDone();
        }
        assertThat(ask().join()).isEqualTo(new AskResult.Refused());
    }

    @Test
    void aLongQuestionIsRefused() {
        assertThatThrownBy(() -> host(1).ask(2,
                Bytes.wrap(new byte[RaftHost.QUESTION_BYTES_MAX + 1]), PATIENCE))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("65527");
    }

    @Test
    void closingTheHostEndsItsOpenQuestions() {
        CompletableFuture<AskResult> asked = ask();
        var _ = host(1).closeAsync();
        assertThat(cluster.loops.runUntil(asked::isDone, PATIENCE.dividedBy(2))).isTrue();
    }

    /**
     * Otherwise a server could take the answer about another lease, and tell a client that its
     * lease has ended.
     */
    @Test
    void anAnswerToAnEarlierRunIsNotTaken() throws Exception {
        List<Consumer<Bytes>> replies = new ArrayList<>();
        host(2).answerWith((_, _, reply) -> replies.add(reply));
        assertThat(ask()).isNotDone();
        assertThat(cluster.loops.runUntil(() -> replies.size() == 1, PATIENCE)).isTrue();
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(PATIENCE);

        CompletableFuture<AskResult> asked = ask();
        assertThat(cluster.loops.runUntil(() -> replies.size() == 2, PATIENCE)).isTrue();
        replies.get(0).accept(Bytes.utf8("to the first"));
        cluster.loops.runFor(PATIENCE.dividedBy(4));
        replies.getLast().accept(Bytes.utf8("to the second"));
        assertThat(cluster.loops.runUntil(asked::isDone, PATIENCE)).isTrue();
        assertThat(asked.join()).isEqualTo(new AskResult.Answered(Bytes.utf8("to the second")));
    }

    /** The network still works after the questions are closed. */
    @Test
    void questionsAreRefusedAfterClosing() {
        Questions questions = new Questions(cluster.peers(1),
                cluster.loops.loop("timer", thrown -> {
                    throw new AssertionError(thrown);
                }), cluster.loops.clock(), 1);
        questions.close();
        assertThat(questions.ask(2, QUESTION, PATIENCE).join())
                .isEqualTo(new AskResult.Refused());
    }
}
