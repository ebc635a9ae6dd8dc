// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** docs/server/troubleshooting.md quotes messages as the program prints them. */
@Tag("slow")
class TroubleshootingPageTest {
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
    /** Matches the places where a message continues with a value, or with the text of its cause. */
    private static final Pattern VALUES = Pattern.compile("…|=ID|: ");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    /** Messages that come from the operating system or the JVM. */
    private static final Set<String> OTHERS = Set.of("No space left on device",
            "Connection refused", "OutOfMemoryError");

    @Test
    void everyQuotedMessageIsInTheCode() throws IOException {
        String code = code();
        List<String> messages = messages();
        assertThat(messages).hasSizeGreaterThan(50);
        assertThat(messages).allSatisfy(message -> {
            for (String part : VALUES.split(message, -1)) {
                assertThat(code).as(message).contains(part.strip());
            }
        });
    }

    /** The messages in the first column of each table. */
    private static List<String> messages() throws IOException {
        List<String> messages = new ArrayList<>();
        for (String row : NamedTests
                .rows(Files
                        .readAllLines(Checkout.ROOT.resolve("docs/server/troubleshooting.md")))) {
            QUOTED.matcher(row.split("\\|", -1)[1]).results().map(found -> found.group(1))
                    .filter(message -> !OTHERS.contains(message)).forEach(messages::add);
        }
        return messages;
    }

    /** The source code of all modules, with concatenated strings joined. */
    private static String code() throws IOException {
        StringBuilder code = new StringBuilder();
        for (Path module : Checkout.modules()) {
            append(code, module.resolve("src/main/java"));
            append(code, module.resolve("src/main/dist"));
        }
        return CONCATENATION.matcher(code).replaceAll("").replace("\\\"", "\"");
    }

    private static void append(StringBuilder code, Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    code.append(Files.readString(file));
                }
            }
        }
    }
}
