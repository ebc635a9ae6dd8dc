// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the list of errors after which a client may repeat a write. */
class EtcdErrorTest {
    private static final Path PAGE = Path.of("../../docs/reference/api.md");
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
    private static final Pattern OWN_PREFIX = Pattern.compile("(auth|bcrypt): .*");

    @Test
    void pageListsExactlyTheRefusals() throws IOException {
        assertThat(listed()).containsExactlyInAnyOrderElementsOf(Stream.of(EtcdError.values())
                .filter(EtcdError::isRefusal).map(EtcdErrorTest::text).toList());
    }

    @Test
    void textTellsEachErrorFromAllOthers() {
        assertThat(Stream.of(EtcdError.values()).map(EtcdErrorTest::text)).doesNotHaveDuplicates();
    }

    private static String text(EtcdError error) {
        return String.valueOf(error.status().getDescription());
    }

    /** The texts in the first table under the heading. */
    private static List<String> listed() throws IOException {
        return Files.readAllLines(PAGE).stream().dropWhile(line -> !line.equals("### Refusals"))
                .dropWhile(line -> !line.startsWith("|")).takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> QUOTED.matcher(row).results()).map(found -> found.group(1))
                .map(text -> OWN_PREFIX.matcher(text).matches() ? text : "etcdserver: " + text)
                .toList();
    }
}
