// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the tables of tags with their sealed types, and docs/internals/protocol.md with the kinds of frames. */
class ProtocolPageTest {
    private static final Path PAGE = Path.of("../../docs/internals/protocol.md");

    @Test
    void eachRecordHasOneTag() {
        assertThat(types(PeerMessage.Tags.TABLE))
                .containsExactlyInAnyOrderElementsOf(records(PeerMessage.class).toList());
        assertThat(types(ServerQuestion.Tags.TABLE))
                .containsExactlyInAnyOrderElementsOf(records(ServerQuestion.class).toList());
    }

    @Test
    void thePageNamesEachKindOfFrame() throws IOException, ClassNotFoundException {
        Object[] kinds = Class.forName("io.jangada.network.tcp.FrameKind").getEnumConstants();
        assertThat(
                rows("| frames |").stream().flatMap(row -> Stream.of(row.getFirst().split(", "))))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(kinds).map(Object::toString).toList());
    }

    private static List<List<String>> rows(String header) throws IOException {
        return Files.readAllLines(PAGE).stream().dropWhile(line -> !line.startsWith(header)).skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).replace("`", "").split("\\|"))
                        .map(String::strip).toList())
                .toList();
    }

    private static Stream<String> types(MessageTable<?> table) {
        return table.kinds().stream().map(kind -> kind.type().getName());
    }

    private static Stream<String> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ProtocolPageTest::records)
                : Stream.of(type.getName());
    }
}
