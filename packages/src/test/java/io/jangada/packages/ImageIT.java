// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The OCI images, read by the image layout's specification. A copy of this machine stands in for the base image. */
@Tag("thorough")
class ImageIT {
    private static final String CONTAINER = """
            image=$1 layers=$2 user=$3 directory=$4; shift 4
            rm -rf "$directory"
            for layer in $layers; do tar -xOf "$image" "$layer" | tar --warning=none -xzpf - --keep-directory-symlink -C /; done
            cd "$directory"
            exec setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups "$@"
            """;

    private record Image(Path file, JsonObject manifest) {
        static Image of(String architecture) throws Exception {
            Path file = Built.file("-image-" + architecture + ".tar");
            return new Image(file,
                    json(file, blob(json(file, "index.json").getAsJsonArray("manifests").get(0))));
        }

        JsonObject configuration() throws Exception {
            return json(file, blob(manifest.get("config")));
        }

        List<String> layers() {
            return manifest.getAsJsonArray("layers").asList().stream().map(Image::blob).toList();
        }

        private static String blob(JsonElement descriptor) {
            return "blobs/"
                    + descriptor.getAsJsonObject().get("digest").getAsString().replace(':', '/');
        }

        private static JsonObject json(Path file, String name) throws Exception {
            return JsonParser.parseString(Programs.run("tar", "-xOf", file.toString(), name))
                    .getAsJsonObject();
        }
    }

    @ParameterizedTest
    @CsvSource({"amd64, librocksdbjni-linux64.so", "arm64, librocksdbjni-linux-aarch64.so"})
    void eachImageHasTheProgramsForItsArchitecture(String architecture, String library)
            throws Exception {
        Image image = Image.of(architecture);
        assertThat(image.configuration().get("architecture").getAsString()).isEqualTo(architecture);
        StringBuilder files = new StringBuilder();
        for (String layer : image.layers()) {
            files.append(
                    Programs.run("bash", "-c", "tar -xOf \"$0\" $1 | tar --warning=none -tzf -",
                            image.file().toString(), layer));
        }
        assertThat(files.toString().lines()).contains("usr/local/bin/etcd", "usr/local/bin/etcdctl",
                "usr/local/bin/etcdutl", "usr/local/lib/native/" + library)
                .noneMatch(name -> name.startsWith("app/"));
    }

    @Test
    void theCommandServesAsAUserWithEtcdsVariables(@TempDir Path folder) throws Exception {
        Image image = Image.of(Built.ARCHITECTURE);
        JsonObject config = image.configuration().getAsJsonObject("config");
        assertThat(config.has("Entrypoint")).as("as in etcd's image, a command may replace etcd")
                .isFalse();
        List<String> arguments = new ArrayList<>(List.of("/mnt/" + image.file().getFileName(),
                String.join(" ", image.layers()), config.get("User").getAsString(),
                config.get("WorkingDir").getAsString()));
        config.getAsJsonArray("Cmd").forEach(word -> arguments.add(word.getAsString()));
        String url = Member.freeUrl();
        try (Member member = new Member(
                Programs.inACopy(Files.createDirectory(folder.resolve("copy")), CONTAINER,
                        arguments),
                Member.serving(url), folder.resolve("log"))) {
            member.put(url);
            member.hasTheKey(url);
            assertThat(member.user()).isEqualTo(65_532);
            member.stop();
            assertThat(member.log()).contains("/var/lib/etcd/default.etcd");
        }
    }
}
