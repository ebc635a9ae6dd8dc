// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a member loads when it restarts, with the classes that the build has recorded. */
@Tag("thorough")
@Tag("program")
class RestartIT {
    /** JDK 25 loads all recorded classes, and each thousand takes about 8 MiB of a member's memory. */
    private static final int CLASSES_MAX = 10_000;
    /** Our classes that come from a jar, because the training has not loaded them. */
    private static final int UNRECORDED_MAX = 10;

    @Test
    void memberWithTlsLoadsOnlyWhatItUses(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("classes");
        String https = "https://" + Cluster.freeAddress("tls").clientEndpoint();
        try (var cluster = new Cluster(1, folder, "--auto-tls", "--listen-metrics-urls", https)) {
            MemberProcess member = cluster.start().members().getFirst();
            member.kill();
            member.environment("JANGADA_JAVA_OPTS",
                    MemberProcess.JAVA_OPTIONS + " -Xlog:class+load,library:file=" + log);
            member.start();
            cluster.awaitLeaderEverywhere();
        }
        List<String> lines = Files.readAllLines(log);

        assertThat(lines).filteredOn(line -> line.contains(" source: "))
                .hasSizeLessThan(CLASSES_MAX)
                .anyMatch(line -> line.contains("io.netty.handler.ssl.JdkSslContext "));
        assertThat(lines).filteredOn(line -> line.contains("BouncyCastleProvider")).isEmpty();
        assertThat(lines).filteredOn(line -> line.contains("awssdk")).isEmpty();
        assertThat(lines).filteredOn(line -> line.matches(".* source: file:.*/jangada-[^/]*\\.jar"))
                .hasSizeLessThan(UNRECORDED_MAX);
        assertThat(lines).filteredOn(line -> line.matches(".*Loaded library .*rocksdb.*"))
                .singleElement().asString().contains("/lib/native/");
    }
}
