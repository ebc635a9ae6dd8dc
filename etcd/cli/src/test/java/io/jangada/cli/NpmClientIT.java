// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three members with etcd3, the npm client for Node.js. Runs only if Node.js and the package are available. */
@Tag("thorough")
@Tag("program")
class NpmClientIT {
    private static final String PACKAGE = "etcd3@1.1.2";

    @Test
    void allFunctionsOfTheClientWork(@TempDir Path folder) throws Exception {
        assumeTrue(Program.isInstalled("node") && Program.isInstalled("npm"),
                "needs Node.js and npm");
        Program.Result installed = Program.run(Map.of(), List.of("npm", "install", "--prefix",
                folder.toString(), "--no-audit", "--no-fund", "--fetch-retries=0", PACKAGE));
        assumeTrue(installed.exitCode() == 0, () -> PACKAGE + " does not install: " + installed);
        Path script = folder.resolve("etcd3.js");
        try (InputStream source = Objects
                .requireNonNull(NpmClientIT.class.getResourceAsStream("etcd3.js"))) {
            Files.copy(source, script);
        }
        try (Cluster cluster = new Cluster(3, folder, Cluster.STEADY).start()) {
            cluster.awaitReady();
            String host = cluster.members().getFirst().clientEndpoint();
            assertThat(Program.run(Map.of(), List.of("node", script.toString(), host)))
                    .isEqualTo(new Program.Result(0, """
                            keys
                            transactions
                            watches
                            longHistories
                            leases
                            locksAndElections
                            maintenance
                            cluster
                            usersAndRoles
                            """));
        }
    }
}
