// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import io.jangada.client.internal.Frames;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tags of all messages and frames, from the tables that decode them. */
final class TagsReference {
    private TagsReference() {}

    static String text() throws ReflectiveOperationException {
        String retired = PeerMessage.Tags.RETIRED.stream().sorted().map(String::valueOf)
                .collect(Collectors.joining(", ", "Retired tags: ", ".\n\n"));
        return Markdown.section("Control messages",
                table(PeerMessage.Tags.TABLE, Javadoc.of("library/raftnode", PeerMessage.class))
                        + retired)
                + Markdown.section("Requests between servers",
                        table(ServerQuestion.Tags.TABLE,
                                Javadoc.of("etcd/server", ServerQuestion.class)))
                + Markdown.section("Frames between members", frames())
                + Markdown.section("Library client messages",
                        table((MessageTable<?>) field(Frames.class, "TABLE").get(null)));
    }

    private static String table(MessageTable<?> table) {
        return Markdown.table(List.of("tag", "message", "fields"),
                table.kinds().stream().map(TagsReference::row));
    }

    private static String table(MessageTable<?> table, Javadoc source) {
        return Markdown.table(List.of("tag", "message", "fields", "purpose"),
                table.kinds().stream().map(kind -> Stream.concat(row(kind).stream(),
                        source.paragraphs("record " + kind.type().getSimpleName() + "\\(").stream()
                                .limit(1))
                        .toList()));
    }

    private static List<String> row(MessageTable.Kind<?> kind) {
        return List.of(String.valueOf(kind.tag()), Markdown.code(kind.type().getSimpleName()),
                fields(kind.type()));
    }

    private static String fields(Class<?> message) {
        return Stream.of(message.getRecordComponents()).map(field -> Markdown.code(field.getName()))
                .collect(Collectors.joining(", "));
    }

    private static String frames() throws ReflectiveOperationException {
        Class<?> kinds = Class.forName("io.jangada.network.tcp.FrameKind");
        List<List<String>> rows = new ArrayList<>();
        for (Object kind : kinds.getEnumConstants()) {
            rows.add(List.of(String.valueOf(field(kinds, "code").get(kind)),
                    Markdown.code(kind.toString())));
        }
        return Markdown.table(List.of("tag", "frame"), rows.stream());
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
