// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java examples on the pages match code in tests, line by line, apart from indentation. */
class PagesTest {
    @ParameterizedTest
    @CsvSource({
        "README.md, library/raftnode/src/test/java/io/jangada/examples/ReplicatedCounterTest.java",
        "docs/library/embedding.md, library/raftnode/src/test/java/io/jangada/examples/EmbeddingTutorialTest.java",
        "docs/library/services.md, library/raftnode/src/test/java/io/jangada/examples/ServicesTutorialTest.java",
        "docs/library/many-groups.md, library/raftnode/src/test/java/io/jangada/examples/EmbeddingTutorialTest.java",
        "docs/library/members.md, library/raftnode/src/test/java/io/jangada/examples/EmbeddingTutorialTest.java",
        "docs/library/state-machine-faults.md, library/raftnode/src/test/java/io/jangada/examples/EmbeddingTutorialTest.java",
        "docs/library/disasters.md, library/raftnode/src/test/java/io/jangada/examples/EmbeddingTutorialTest.java",
        "docs/library/state-on-disk.md, etcd/server/src/test/java/io/jangada/examples/RocksCounter.java",
        "docs/library/directory-state.md, etcd/server/src/test/java/io/jangada/examples/CheckpointCounter.java",
        "docs/library/porting.md, etcd/server/src/test/java/io/jangada/examples",
        "examples/migration/README.md, examples/migration/src/main/java/example/JangadaCounter.java",
        "docs/library/data-flow.md, examples/raft-loop/src/main/java/example/loop",
        "library/network/README.md, examples/raft-loop/src/main/java/example/loop/Main.java",
        "docs/library/embedding-server.md, etcd/server/src/test/java/io/jangada/server/ServerTutorialTest.java",
        "docs/library/testkit.md, etcd/testkit/src/test/java/io/jangada/testkit/TestkitTutorialTest.java"})
    void everyBlockOnThePageIsInTheTest(String page, String source) throws IOException {
        List<String> program = new ArrayList<>();
        Path path = Checkout.ROOT.resolve(source);
        for (Path file : Files.isDirectory(path) ? Checkout.files(path) : List.of(path)) {
            program.addAll(trimmed(file));
        }
        List<List<String>> blocks = blocks(trimmed(Checkout.ROOT.resolve(page)));
        assertThat(blocks).as("blocks of Java in " + page).isNotEmpty();
        for (List<String> block : blocks) {
            assertThat(Collections.indexOfSubList(program, block))
                    .as("%s shows what %s does not have: %s", page, source, block)
                    .isNotNegative();
        }
    }

    private static List<String> trimmed(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.map(String::strip).toList();
        }
    }

    private static List<List<String>> blocks(List<String> page) {
        List<List<String>> blocks = new ArrayList<>();
        for (int from = page.indexOf("```java"); from < page.size() && from >= 0;) {
            List<String> rest = page.subList(from + 1, page.size());
            int length = rest.indexOf("```");
            blocks.add(rest.subList(0, length));
            int next = rest.subList(length, rest.size()).indexOf("```java");
            from = next < 0 ? -1 : from + 1 + length + next;
        }
        return blocks;
    }
}
