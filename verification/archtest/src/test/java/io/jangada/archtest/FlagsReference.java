// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import io.jangada.server.config.Flag;
import io.jangada.server.config.FlagTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The server's flags, from {@link FlagTable}. */
final class FlagsReference {
    private FlagsReference() {}

    static String text() {
        StringBuilder text = new StringBuilder();
        grouped(flag -> flag.use() != Flag.Use.IGNORED, Flag::group).forEach((group,
                flags) -> text.append(Markdown.section(group,
                        Markdown.table(List.of("flag", "default", "meaning"),
                                flags.stream().map(FlagsReference::row)))));
        Stream<List<String>> ignored = grouped(flag -> flag.use() == Flag.Use.IGNORED, Flag::text)
                .entrySet().stream()
                .map(same -> List.of(names(same.getValue()), Markdown.plain(same.getKey())));
        return text + Markdown.section("Flags without effect",
                Markdown.table(List.of("flags", "reason"), ignored));
    }

    private static Map<String, List<Flag>> grouped(Predicate<Flag> wanted,
            Function<Flag, String> key) {
        return FlagTable.all().values().stream().filter(wanted)
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    private static List<String> row(Flag flag) {
        return List.of(names(List.of(flag)), Markdown.code(flag.byDefault()),
                (flag.use() == Flag.Use.REFUSED ? "*Refused*: " : "")
                        + Markdown.plain(flag.text()));
    }

    private static String names(List<Flag> flags) {
        return flags.stream().map(flag -> Markdown.code("--" + flag.name()))
                .collect(Collectors.joining(" "));
    }
}
