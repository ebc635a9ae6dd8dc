// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChainStateTest {
    @Test
    void adrHasTheSameTable() throws IOException {
        assertThat(
                Files.readAllLines(Path.of("../../docs/adr/0039-a-backup-is-a-chain-of-files.md")))
                .filteredOn(line -> line.matches("\\| `[A-Z_]+` \\|.*"))
                .containsExactlyElementsOf(Stream.of(ChainState.values())
                        .map(state -> "| `%s` | %s | %s |".formatted(state,
                                state.meaning,
                                state == ChainState.CURRENT ? "appends" : "begins a chain"))
                        .toList());
    }
}
