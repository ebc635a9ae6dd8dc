// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The container images. */
@Tag("thorough")
@Tag("packages")
class ImageIT {
    private static final long LAYERS_BYTES_MAX = 60_000_000;
    /** Only the image for this machine's architecture has AOT caches. */
    private static final long CACHES_BYTES_MAX = 60_000_000;
    /** As an engine does, this gives a new volume the owner and the mode of the image's directory. */
    private static final String VOLUME = """
            test -d /srv/volume || cp -a /var/lib/etcd /srv/volume
            mount --bind /srv/volume /var/lib/etcd
            """;

    @ParameterizedTest
    @ValueSource(strings = {"amd64", "arm64"})
    void eachImageHasTheProgramsForItsArchitecture(String architecture, @TempDir Path folder)
            throws Exception {
        Image image = Image.of(architecture);
        assertThat(image.configuration().get("architecture").getAsString()).isEqualTo(architecture);
        assertThat(image.manifest().get("RepoTags").getAsString())
                .isEqualTo("jangada:" + Built.VERSION);
        assertThat(Files.size(image.file())).isLessThan(LAYERS_BYTES_MAX
                + (architecture.equals(Built.ARCHITECTURE) ? CACHES_BYTES_MAX : 0));
        image.unpack(folder);
        Path home = folder.resolve("usr/local");
        for (String program : List.of("etcd", "etcdctl", "etcdutl", "jangada")) {
            assertThat(home.resolve("bin").resolve(program)).isExecutable();
        }
        assertThat(folder.resolve("app")).doesNotExist();
        Contents.hasOnlyTheNativeLibrariesOf(architecture, home);
        Contents.hasAllLicences(home);
    }

    /* The JVM silently ignores a cache that does not fit, so only its log of classes can tell. */
    @Test
    void memberAndClientUseTheirAotCaches(@TempDir Path folder) throws Exception {
        Image image = Image.of(Built.ARCHITECTURE);
        String url = Member.freeUrl();
        String javaHome = System.getProperty("java.home");
        String logClasses = "-Xlog:class+load";
        String cached = "io.jangada.cli.Main source: shared objects file";
        Map<String, String> variables = new HashMap<>(Member.serving(url));
        variables.put("JAVA_HOME", javaHome);
        variables.put("JANGADA_SERVER_JAVA_OPTS", logClasses + " -XX:AsyncLogBufferSize=16m");
        try (Member member = new Member(
                image.container(folder, "65532:0", VOLUME, image.defaults().get("Cmd")),
                variables, folder.resolve("log"))) {
            member.put(url);
            String client = member.beside("""
                    export JAVA_HOME='%s' JANGADA_JAVA_OPTS=%s
                    etcdctl --endpoints=%s --dial-timeout=3m --command-timeout=3m member list
                    """.formatted(javaHome, logClasses, url));
            member.stop();
            for (String log : List.of(member.log(), client)) {
                assertThat(log.lines().filter(line -> line.contains("cli.Main source")))
                        .singleElement().asString().contains(cached);
            }
        }
    }

    /* Earlier images ran as user 65532. */
    @Test
    void theCommandServesAsAUserAndThenAsRootOnTheSameVolume(@TempDir Path folder)
            throws Exception {
        Image image = Image.of(Built.ARCHITECTURE);
        assertThat(image.defaults().has("Entrypoint"))
                .as("as in etcd's image, a command may replace etcd").isFalse();
        JsonElement command = image.defaults().get("Cmd");
        String url = Member.freeUrl();
        Map<String, String> variables = Member.serving(url);
        try (Member member = new Member(image.container(folder, "65532:0", VOLUME, command),
                variables, folder.resolve("log"))) {
            member.put(url);
            assertThat(member.user()).isEqualTo(65_532);
            assertThat(Files.readString(Path.of("/proc/" + member.jvm().pid(), "maps")))
                    .contains(Contents.nativeLibraries(Built.ARCHITECTURE));
            member.stop();
            assertThat(member.log()).contains("/var/lib/etcd/default.etcd");
        }
        try (Member member = new Member(image.container(folder, image.user(), VOLUME, command),
                variables, folder.resolve("log"))) {
            member.hasTheKey(url);
            member.put(url);
            assertThat(member.user()).isZero();
            member.stop();
        }
    }
}
