// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.testkit.raft.RaftCluster;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TracedNodeTest {
    @RegisterExtension
    static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    private final RaftCluster<String, Echo> cluster = RaftCluster.start(3, 1, Echo::new,
            MemoryStateMachine::new);
    private final long leader = cluster.leader();
    private final TracedNode<String> node = new TracedNode<>(cluster.node(leader), 1,
            TELEMETRY.getOpenTelemetry());

    /** Answers each command with itself. */
    static final class Echo implements MemoryState<String> {
        @Override
        public String apply(Bytes command) {
            return command.toUtf8();
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aProposalIsAChildOfTheCallersSpanUntilItIsApplied() {
        Span request = TELEMETRY.getOpenTelemetry().getTracer("test").spanBuilder("request")
                .startSpan();

        var proposed = Context.current().with(request)
                .wrapSupplier(() -> node.propose(Bytes.utf8("abc"))).get();
        assertThat(TELEMETRY.getSpans()).isEmpty();
        cluster.await(proposed);

        assertThat(ended()).containsExactly("jangada.propose UNSET applied null");
        SpanData span = TELEMETRY.getSpans().get(0);
        assertThat(span.getParentSpanId()).isEqualTo(request.getSpanContext().getSpanId());
        assertThat(List.of("member", "command.size", "index"))
                .map(key -> span.getAttributes().get(AttributeKey.longKey("jangada." + key)))
                .containsExactly(leader, 3L, cluster.node(leader).status().last().index());
    }

    @Test
    void refusedAndUnknownProposalsAreToldApart() {
        cluster.await(node.propose(Bytes.utf8("a"), 2));
        cluster.isolate(leader);
        cluster.await(node.propose(Bytes.utf8("b")));

        assertThat(ended()).containsExactly("jangada.propose ERROR refused OLDER_VERSION",
                "jangada.propose ERROR unknown TIMED_OUT");
    }

    @Test
    void readsHaveSpansToo() {
        cluster.await(node.read(Consistency.LINEARIZABLE, () -> 1));
        cluster.await(node.read(Consistency.atLeast(1)));
        cluster.await(node.read(Consistency.atLeast(1_000), () -> 1));

        assertThat(ended()).containsExactly("jangada.read UNSET answered null",
                "jangada.read UNSET ready null", "jangada.read ERROR refused LAGGING");
    }

    @Test
    void exceptionsEndTheSpan() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.propose(Bytes.wrap(new byte[64 << 20])));
        var query = node.read(Consistency.LINEARIZABLE, () -> Integer.parseInt("x"));
        cluster.runFor(Duration.ofSeconds(1));

        assertThat(query).isCompletedExceptionally();
        assertThat(TELEMETRY.getSpans()).hasSize(2).allMatch(span -> span.getEvents().size() == 1
                && span.getStatus().getStatusCode() == StatusCode.ERROR);
    }

    private static List<String> ended() {
        return TELEMETRY.getSpans().stream()
                .map(span -> span.getName() + " " + span.getStatus().getStatusCode() + " "
                        + span.getAttributes().get(AttributeKey.stringKey("jangada.result")) + " "
                        + span.getAttributes().get(AttributeKey.stringKey("error.type")))
                .toList();
    }
}
