// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two archives, unpacked. */
@Tag("thorough")
@Tag("packages")
class ArchivesIT {
    private static Path unpacked(Path archive, Path folder) throws Exception {
        Programs.run("tar", "-xzf", archive.toString(), "-C", folder.toString());
        return folder.resolve(Built.NAME);
    }

    @Test
    void thePlainArchiveRunsOnTheMachinesJdkAndOutlivesItsJars(@TempDir Path folder)
            throws Exception {
        Path home = unpacked(Built.CLI.resolve(Built.NAME + ".tar.gz"), folder);
        Contents.hasAllLicences(home);
        String url = Member.freeUrl();
        try (Member member = new Member(
                List.of(home + "/bin/etcd", "--data-dir=" + folder.resolve("data")),
                Member.serving(url), folder.resolve("log"))) {
            member.put(url);
            Programs.run("bash", "-ec",
                    "for jar in \"$0\"/lib/*.jar; do mv \"$jar\" \"${jar%.jar}-next.jar\"; done",
                    home.toString());
            assertThat(member.await(url + "/console/main.js")).contains("import");
            assertThat(member.await(url + "/console/uPlot.iife.min.js")).contains("uPlot");
            assertThat(Programs.run(home + "/bin/etcdctl", "--endpoints=" + url,
                    "--command-timeout=60s", "get", "key"))
                    .isEqualTo("key\nvalue\n");
            member.stop();
        }
    }

    /* With the features that need other modules of the JDK than the first: YAML, TLS, metrics of the JVM, spans, and S3. */
    @Test
    void theOtherArchiveRunsOnItsOwnRuntime(@TempDir Path folder) throws Exception {
        Path home = unpacked(Built.file("-linux-" + Built.ARCHITECTURE + ".tar.gz"), folder);
        Contents.hasAllLicences(home);
        Contents.hasOnlyTheNativeLibrariesOf(Built.ARCHITECTURE, home);
        assertThat(home.resolve("runtime/legal/release")).isNotEmptyFile();
        String url = Member.freeUrl().replace("http:", "https:");
        String metrics = Member.freeUrl();
        Path config = Files.writeString(folder.resolve("config.yaml"), """
                data-dir: %s
                listen-client-urls: %s
                advertise-client-urls: %s
                listen-peer-urls: %s
                listen-metrics-urls: %s
                enable-distributed-tracing: true
                distributed-tracing-address: %s
                distributed-tracing-sampling-rate: 1000000
                client-transport-security:
                  auto-tls: true
                """.formatted(folder.resolve("data"), url, url, Member.freeUrl(), metrics,
                Member.freeUrl().replace("http://", "")));
        try (Member member = new Member(List.of(home + "/bin/etcd", "--config-file=" + config),
                Map.of("JAVA_HOME", System.getProperty("java.home")), folder.resolve("log"))) {
            member.await(metrics + "/readyz");
            assertThat(member.jvm().info().command())
                    .hasValue(home.toRealPath() + "/runtime/bin/java");
            assertThat(Programs.run(home + "/bin/jangada", "--endpoints=" + url,
                    "--insecure-skip-tls-verify",
                    "--command-timeout=60s", "trace", "put", "key", "value")).contains("committed");
            assertThat(member.await(metrics + "/metrics")).contains("jvm_memory_used_bytes",
                    "process_cpu_seconds_total");
            assertThat(Programs.run(1, "env", "-i", "AWS_EC2_METADATA_DISABLED=true",
                    "AWS_ACCESS_KEY_ID=key", "AWS_SECRET_ACCESS_KEY=secret",
                    "HOME=" + folder, home + "/bin/jangada", "backup", "list", "s3://bucket",
                    "--s3-endpoint=" + metrics))
                    .contains("the server returned HTTP 404");
            member.stop();
            assertThat(member.log()).doesNotContain("NoClassDefFoundError",
                    "ClassNotFoundException");
        }
    }
}
