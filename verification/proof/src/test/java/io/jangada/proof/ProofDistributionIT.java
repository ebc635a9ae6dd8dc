// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the build makes of the module: the program in the checkout, and the archive that has all that it needs. */
@Tag("thorough")
class ProofDistributionIT {
    private record Ended(int code, String output) {}

    /** The launcher that this build made. */
    static String program() {
        return Path.of(System.getProperty("jangada.dist", "target/dist"), "bin", "jangada-proof")
                .toAbsolutePath().toString();
    }

    @Test
    void theProgramFindsTheLibrariesOfJangada() throws Exception {
        Ended ended = run(program(), "simulate", "--seed", "1", "--time", "1s", "--faults",
                "none");
        assertThat(ended.output).contains("1 seeds, 0 broken: ");
        assertThat(ended.code).as(ended.output).isZero();
    }

    @Test
    void theArchiveHoldsTheServerToo() throws Exception {
        Ended listed = run("tar", "-tzf", System.getProperty("jangada.archive",
                "target/jangada-proof-0.8.0-SNAPSHOT.tar.gz"));
        assertThat(listed.code).as(listed.output).isZero();
        assertThat(listed.output).contains("/bin/jangada-proof\n", "/bin/jangada\n",
                "/lib/jvm.bash", "/lib/jangada-server-", "/lib/native/librocksdbjni-",
                "/lib/proof/jangada-proof-", "/lib/proof/jangada-simulation-",
                "/lib/proof/jangada-checker-", "/lib/proof/jangada-conformance-", "/LICENSE")
                .doesNotContain(".aot");
    }

    private static Ended run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }
}
