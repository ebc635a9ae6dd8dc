// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static io.jangada.server.internal.health.TestLinks.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.health.PeerTrials.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a member tries new connections, in virtual time. The test is the network. */
class PeerTrialsTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final TestLinks links = new TestLinks();
    private final PeerTrials trials = new PeerTrials(loops.loop("server", failure -> {
        throw new AssertionError(failure);
    }), loops.clock(), links);

    @Test
    void unchangedMemberTriesEveryFiveMinutes() {
        run(Duration.ofSeconds(299));
        assertThat(links.begun).isEmpty();

        run(Duration.ofSeconds(1));
        end("");
        run(Duration.ofSeconds(299));
        assertThat(links.begun).hasSize(1);
        assertThat(links.asked).isEmpty();
    }

    @Test
    void changedSetupIsTriedOnceInBothDirections() {
        links.setup = "second files";
        run(Duration.ofSeconds(1));
        end("");
        run(Duration.ofMinutes(1));

        assertThat(links.begun).hasSize(1);
        assertThat(links.asked).containsExactly(FIRST.peer());
    }

    @Test
    void trialFromBeforeAChangeIsRepeated() {
        var _ = trials.nextRound();
        links.setup = "second files";
        run(Duration.ofSeconds(2));

        end("");
        end("revoked");
        end("revoked");

        assertThat(trials.failure(FIRST)).isEqualTo("revoked");
    }

    @Test
    void secondFailureCountsUntilATrialPasses() {
        run(PeerTrials.INTERVAL);
        end("revoked");
        assertThat(trials.failure(FIRST)).isEmpty();
        end("revoked");
        assertThat(trials.failure(FIRST)).isEqualTo("revoked");

        run(Duration.ofSeconds(10));
        end("");

        assertThat(trials.failure(FIRST)).isEmpty();
    }

    @Test
    void restartOfThePeerLeavesNoFailure() {
        CompletableFuture<Void> round = trials.nextRound();
        end("refused");
        links.open = List.of(new Link(2, 2));
        end("refused");

        assertThat(round).isDone();
        assertThat(trials.failure(FIRST) + trials.failure(links.open.getFirst())).isEmpty();
    }

    @Test
    void callersShareOneRoundAfterThePause() {
        var _ = trials.nextRound();
        end("");
        assertThat(trials.nextRound()).isSameAs(trials.nextRound()).isNotDone();
        assertThat(links.begun).hasSize(1);

        loops.runFor(PeerTrials.PAUSE);
        assertThat(links.begun).hasSize(2);
    }

    @Test
    void hangingPeerDelaysOneRoundAndHasOneTrial() {
        CompletableFuture<Void> round = trials.nextRound();
        loops.runFor(PeerTrials.PATIENCE.plusMillis(1));

        assertThat(round).isDone();
        assertThat(trials.nextRound()).isDone();
        assertThat(links.begun).hasSize(1);
    }

    @Test
    void noRoundEndsWithAnUnfinishedTrialAsAPass() {
        var _ = trials.nextRound();
        loops.runFor(PeerTrials.PAUSE.plusMillis(1));
        CompletableFuture<String> seen = trials.nextRound().thenApply(_ -> trials.failure(FIRST));

        loops.runFor(PeerTrials.PATIENCE);
        assertThat(seen).isCompletedWithValue("has not finished within 2 s");

        end("");
        assertThat(trials.failure(FIRST)).isEmpty();
    }

    private void run(Duration span) {
        for (long second = 0; second < span.toSeconds(); second++) {
            loops.runFor(Duration.ofSeconds(1));
            trials.check();
        }
    }

    private void end(String failure) {
        links.end(failure);
        loops.runFor(Duration.ofMillis(1));
    }
}
