// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The loop runs only while a test lets time pass. In between, the output hangs. */
class LineWriterTest {
    private static final ByteString LARGE = ByteString.copyFromUtf8("k".repeat(64 << 10));

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final MemoryOutput output = new MemoryOutput();
    private final List<Runnable> warnings = new ArrayList<>();
    private final LineWriter writer = new LineWriter("m1", output, loops.loop("audit", failure -> {
        throw new AssertionError(failure);
    }), warnings::add, () -> Instant.EPOCH.plusNanos(loops.clock().nanos()));

    @Test
    void linesThatComeTogetherShareOneWrite() {
        change("a");
        change("b");
        loops.runFor(LineWriter.DELAY);

        assertThat(all("user")).containsExactly("a", "b");
        assertThat(output.writeCount).isOne();
    }

    @Test
    void closeWritesAllWaitingLines() {
        IntStream.range(0, 1_000).forEach(i -> change("user" + i));
        CompletableFuture<Void> closed = writer.close();
        loops.runFor(Duration.ZERO);

        assertThat(closed).isCompleted();
        assertThat(output.lines()).hasSize(1_000);
    }

    @Test
    void fullDiskLeavesAMarkEvenIfNoLineFollows() {
        output.freeBytes = 100;
        List.of("whole", "torn", "lost").forEach(this::change);
        loops.runFor(Duration.ofSeconds(10));
        writer.add(new Fields(Long.MAX_VALUE).text("user", "reader"), "reader", false);
        loops.runFor(Duration.ofSeconds(10));
        assertThat(writer.droppedCount()).isEqualTo(3);

        output.freeBytes = Integer.MAX_VALUE;
        loops.runFor(LineWriter.RETRY);

        assertThat(all("user")).containsExactly("whole");
        assertThat(output.text()).endsWith("""
                "class":"gap","dropped":3,"dropped_changes":2,"from":"1970-01-01T00:00:00.000000Z",\
                "to":"1970-01-01T00:00:10.000000Z"}
                """);
        assertThat(writer.writtenCount()).isOne();
        assertThat(writer.missingCount()).isZero();
        assertThat(warnings).hasSize(1);
    }

    @Test
    void floodOfRejectionsFromManyClientsLeavesRoomForChanges() {
        IntStream.range(0, 1_000).forEach(client -> large(client, false));
        assertThat((1_000 - writer.droppedCount()) * LARGE.size())
                .isLessThanOrEqualTo(LineWriter.OTHERS_BYTES_MAX);
        change("alice");
        loops.runFor(LineWriter.DELAY);

        assertThat(all("user")).containsExactly("alice");
        assertThat(all("dropped")).containsExactly(Long.toString(writer.droppedCount()));
        assertThat(all("dropped_changes")).containsExactly("0");
        assertThat(writer.writtenCount() + writer.droppedCount()).isEqualTo(1_001);
    }

    @Test
    void floodOfOneClientLeavesRoomForOthers() {
        IntStream.range(0, 1_000).forEach(_ -> large("mallory", true));
        change("mallory");
        change("alice");
        assertThat((1_002 - writer.droppedCount()) * LARGE.size())
                .isLessThan(LineWriter.CHANGES_BYTES_MAX);
        loops.runFor(LineWriter.DELAY);
        assertThat(all("user")).containsExactly("alice");

        change("mallory");
        loops.runFor(LineWriter.DELAY);
        assertThat(all("user")).containsExactly("alice", "mallory");
    }

    @Test
    void eachHangHasOneWarningBeforeItEnds() {
        for (int hangs = 1; hangs <= 2; hangs++) {
            IntStream.range(0, 100).forEach(client -> large(client, false));
            assertThat(warnings).hasSize(hangs);

            loops.runFor(LineWriter.DELAY);
            change("alice");
            loops.runFor(LineWriter.DELAY);
        }
    }

    @Test
    void droppedLinesAreMissingUntilTheyHaveAMark() {
        IntStream.range(0, 100).forEach(client -> large(client, false));
        assertThat(writer.droppedCount()).isPositive();
        assertThat(writer.missingCount()).isEqualTo(100);

        loops.runFor(LineWriter.DELAY);
        assertThat(writer.missingCount()).isZero();
    }

    private void change(String user) {
        writer.add(new Fields(Long.MAX_VALUE).text("user", user), user, true);
    }

    private void large(Object client, boolean isChange) {
        writer.add(new Fields(Long.MAX_VALUE).text("key", LARGE), client, isChange);
    }

    private List<String> all(String field) {
        return output.lines().stream().filter(line -> line.has(field))
                .map(line -> line.get(field).getAsString()).toList();
    }
}
