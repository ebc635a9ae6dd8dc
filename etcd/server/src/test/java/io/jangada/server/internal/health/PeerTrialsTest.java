// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.health.PeerTrials.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a member tries new connections, in virtual time. The test is the network. */
class PeerTrialsTest {
    private static final Link FIRST = new Link(2, 1);

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<CompletableFuture<Optional<String>>> begun = new ArrayList<>();
    private List<Link> links = List.of(FIRST);
    private final PeerTrials trials = new PeerTrials(loops.loop("server", failure -> {
        throw new AssertionError(failure);
    }), () -> links, _ -> {
        begun.add(new CompletableFuture<>());
        return begun.getLast();
    });

    @Test
    void secondFailureCountsUntilATrialPasses() {
        trials.repeat();
        loops.runFor(PeerTrials.INTERVAL.plusMillis(1));
        end("revoked");
        assertThat(trials.failure(FIRST)).isEmpty();
        end("revoked");
        assertThat(trials.failure(FIRST)).isEqualTo("revoked");

        loops.runFor(PeerTrials.INTERVAL);
        end("");
        assertThat(trials.failure(FIRST)).isEmpty();
    }

    @Test
    void restartOfThePeerLeavesNoFailure() {
        CompletableFuture<Void> round = trials.nextRound();
        end("refused");
        links = List.of(new Link(2, 2));
        end("refused");

        assertThat(round).isDone();
        assertThat(trials.failure(FIRST) + trials.failure(links.get(0))).isEmpty();
    }

    @Test
    void callersShareOneRoundAfterThePause() {
        var _ = trials.nextRound();
        end("");
        assertThat(trials.nextRound()).isSameAs(trials.nextRound()).isNotDone();
        assertThat(begun).hasSize(1);

        loops.runFor(PeerTrials.PAUSE);
        assertThat(begun).hasSize(2);
    }

    @Test
    void hangingPeerDelaysOneRoundAndHasOneTrial() {
        CompletableFuture<Void> round = trials.nextRound();
        loops.runFor(PeerTrials.PATIENCE.plusMillis(1));

        assertThat(round).isDone();
        assertThat(trials.nextRound()).isDone();
        assertThat(begun).hasSize(1);
    }

    private void end(String failure) {
        begun.getLast().complete(Optional.of(failure).filter(text -> !text.isEmpty()));
        loops.runFor(Duration.ofMillis(1));
    }
}
