// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An image archive in the format of {@code docker save}. A copy of this machine stands in for the base image. */
record Image(Path file, JsonObject manifest) {
    private static final String UNPACK = """
            for layer in $2; do tar -xOf "$1" "$layer" | tar --warning=none -xzpf - --keep-directory-symlink -C "$3"; done
            """;
    private static final String CONTAINER = "rm -rf \"$5\"\n" + UNPACK + """
            user=$4 directory=$5 preparation=$6; shift 6
            eval "$preparation"
            cd "$directory"
            exec setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups "$@"
            """;

    static Image of(String architecture) throws Exception {
        Path file = Built.file("-image-" + architecture + ".tar");
        return new Image(file,
                json(file, "manifest.json").getAsJsonArray().get(0).getAsJsonObject());
    }

    JsonObject configuration() throws Exception {
        return json(file, manifest.get("Config").getAsString()).getAsJsonObject();
    }

    /** The defaults for a container. */
    JsonObject defaults() throws Exception {
        return configuration().getAsJsonObject("config");
    }

    String user() throws Exception {
        return defaults().get("User").getAsString();
    }

    void unpack(Path folder) throws Exception {
        Programs.run("bash", "-ec", UNPACK, "unpack", file.toString(), layers(), folder.toString());
    }

    /** A command that runs {@code words} in a container. Before that, root runs the script {@code preparation}; /srv is {@code folder}. */
    List<String> container(Path folder, String user, String preparation, JsonElement words)
            throws Exception {
        List<String> arguments = new ArrayList<>(List.of("/mnt/" + file.getFileName(), layers(),
                "/", user, defaults().get("WorkingDir").getAsString(), preparation));
        words.getAsJsonArray().forEach(word -> arguments.add(word.getAsString()));
        return Programs.inACopy(Files.createTempDirectory(folder, "copy"), CONTAINER, arguments);
    }

    private String layers() {
        return String.join(" ",
                manifest.getAsJsonArray("Layers").asList().stream().map(JsonElement::getAsString)
                        .toList());
    }

    private static JsonElement json(Path file, String name) throws Exception {
        return JsonParser.parseString(Programs.run("tar", "-xOf", file.toString(), name));
    }
}
