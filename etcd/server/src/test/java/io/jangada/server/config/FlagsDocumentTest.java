// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that docs/flags.md contains the current table of flags. If it does not, copy the tables from this test's message. */
class FlagsDocumentTest {

    @Test
    void documentContainsTheTableOfFlags() throws Exception {
        String document = Files.readString(Path.of("../../docs/flags.md"));
        assertThat(document.substring(document.indexOf("## General"))).isEqualTo(tables());
    }

    private static String tables() {
        StringBuilder text = new StringBuilder();
        Map<String, List<String>> ignored = new LinkedHashMap<>();
        String group = "";
        for (Flag flag : FlagTable.all().values()) {
            if (flag.use() == Flag.Use.IGNORED) {
                ignored.computeIfAbsent(flag.text(), why -> new ArrayList<>())
                        .add("`--" + flag.name() + "`");
                continue;
            }
            if (!flag.group().equals(group)) {
                group = flag.group();
                text.append("## ").append(group)
                        .append("\n\n| flag | default | meaning |\n|---|---|---|\n");
            }
            text.append(row(flag));
        }
        text.append("## Flags without effect\n\n| flags | reason |\n|---|---|\n");
        ignored.forEach((why, flags) -> text.append("| ").append(String.join(" ", flags))
                .append(" | ").append(why).append(" |\n"));
        return text.toString().replace("|\n##", "|\n\n##");
    }

    private static String row(Flag flag) {
        return "| `--" + flag.name() + "` | "
                + (flag.byDefault().isEmpty() ? "" : "`" + flag.byDefault() + "`") + " | "
                + (flag.use() == Flag.Use.REFUSED ? "*Refused*: " : "") + flag.text() + " |\n";
    }
}
