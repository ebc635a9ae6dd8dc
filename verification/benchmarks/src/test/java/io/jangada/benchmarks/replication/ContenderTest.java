// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContenderTest {
    @Test
    void anotherBuildsLibraryComesFirstOnTheClassPath(@TempDir Path lib) throws IOException {
        for (String name : List.of("raft-0.3.0", "wal", "network", "raftnode-0.3.0", "server")) {
            Files.createFile(lib.resolve("jangada-" + name + ".jar"));
        }
        assertThat(Contender.parse("before=" + lib).classPath("own").split(File.pathSeparator))
                .hasSize(5).endsWith("own");
    }

    @Test
    void aBuildThatLacksAModuleIsRefused(@TempDir Path lib) throws IOException {
        Files.createFile(lib.resolve("jangada-raftnode.jar"));
        assertThatThrownBy(() -> Contender.parse("before=" + lib))
                .hasMessage(lib + " has 0 jars of jangada-raft instead of 1");
    }

    @Test
    void aMisspelledSystemIsRefused() {
        assertThatThrownBy(() -> Contender.parse("aaron")).hasMessageContainingAll("aaron",
                "AERON");
    }
}
