// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each block with a language in docs/server/moving.md and disasters.md. The scripts in {@code src/test/resources/moving} supply the
 * clusters.
 */
@Tag("thorough")
@Tag("packages")
class MovingPageIT {
    @Test
    void thePageMovesPlainMachinesAndAKubernetesApiServer(@TempDir Path folder) throws Exception {
        assumeTrue(Programs.run("id", "-u").strip().equals("0"),
                "needs root, for a network of its own");
        Path blocks = Files.createDirectory(folder.resolve("blocks"));
        Path used = Files.createDirectory(folder.resolve("used"));
        Matcher block = Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/server/moving.md"))
                        + Files.readString(Path.of("../docs/server/disasters.md")));
        while (block.find()) {
            Files.writeString(blocks.resolve("at" + block.start()), block.group(1).stripIndent());
        }
        TestAuthority authority = new TestAuthority(folder, "authority");
        PeerTls root = authority.mutual("root", "10.0.0.1", "10.0.1.1");
        Files.copy(authority.file(), folder.resolve("ca.crt"));
        Files.copy(root.certificateFile(), folder.resolve("root.crt"));
        Files.copy(root.keyFile(), folder.resolve("root.key"));

        assertThat(run("plain.bash", folder)).contains("at etcd: \"Version\" : 4",
                "at Jangada: \"Version\" : 5");
        Files.delete(folder.resolve("follow.log"));
        assertThat(run("kubeadm.bash", folder)).contains("configmap/late annotated",
                "configmap/early annotated",
                "--etcd-servers=https://127.0.0.1:12379");

        assertThat(folder.resolve("after")).hasSameTextualContentAs(folder.resolve("before"))
                .content().contains("early", "late", "cluster-admin");
        assertThat(used.toFile().list()).containsExactlyInAnyOrder(blocks.toFile().list());
    }

    /* The script's processes end with it. etcd's own programs come first on the PATH. */
    private static String run(String script, Path folder) throws Exception {
        return Programs.run("env", "--chdir=" + folder,
                "PATH=" + System.getenv("PATH") + ":" + Built.CLI.resolve("dist/bin"), "timeout",
                "--signal=KILL", "10m", "unshare", "--net", "--pid", "--mount-proc", "--kill-child",
                "bash",
                Path.of("src/test/resources/moving", script).toAbsolutePath().toString());
    }
}
