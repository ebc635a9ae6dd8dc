// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.nio.file.Files;
import java.nio.file.Path;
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
        assertThat(Files.size(image.file())).isLessThan(LAYERS_BYTES_MAX);
        image.unpack(folder);
        Path home = folder.resolve("usr/local");
        for (String program : List.of("etcd", "etcdctl", "etcdutl", "jangada")) {
            assertThat(home.resolve("bin").resolve(program)).isExecutable();
        }
        assertThat(folder.resolve("app")).doesNotExist();
        Contents.hasOnlyTheNativeLibrariesOf(architecture, home);
        Contents.hasAllLicences(home);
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
