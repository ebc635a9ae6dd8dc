// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class QueuedAppenderTest {
    @Test
    void outputThatHangsCostsOrdinaryLinesFirst() {
        CompletableFuture<Boolean> reads = new CompletableFuture<>();
        List<String> lines = new CopyOnWriteArrayList<>();
        var output = new AppenderBase<String>() {
            @Override
            protected void append(String line) {
                if (reads.join()) {
                    lines.add(line.split("\t", 4)[3].replace(".", "").strip());
                }
            }
        };
        output.start();
        var queued = new QueuedAppender(new ConsoleLayout(), output);
        queued.start();
        Logger logger = new LoggerContext().getLogger("test");
        logger.addAppender(queued);
        String half = ".".repeat(QueuedAppender.WAITING_CHARS_MAX / 2);

        List.of(1, 2, 3, 4).forEach(number -> logger.warn("warning {}{}", number, half));
        List.of(1, 2, 3).forEach(number -> logger.error("error {}{}", number, half));
        reads.complete(true);
        queued.written().join();
        logger.info("later");
        queued.written().join();
        queued.stop();

        assertThat(lines).containsExactly("warning 1", "warning 2",
                "the log's output was too slow, and lines were dropped\t{\"count\": 3}", "error 1",
                "error 2", "later");
    }
}
