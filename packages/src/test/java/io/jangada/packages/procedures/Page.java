// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of the chart's two pages. */
final class Page {
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    private Page() {}

    /** The only block that contains {@code text}, with the chart and values of a {@link Release}. The caller may append flags. */
    static String block(String text) throws IOException {
        String pages = Files.readString(Path.of("../docs/server/kubernetes.md"))
                + Files.readString(Path.of("../docs/server/kubernetes-disasters.md"));
        List<String> blocks = BLOCK.matcher(pages).results().map(found -> found.group(1))
                .filter(block -> block.contains(text)).toList();
        assertThat(blocks).as("code blocks with \"%s\"", text).hasSize(1);
        return blocks.getFirst().strip().replace("CHART", "./chart").replace("YOUR-VALUES",
                "values.yaml") + " ";
    }
}
