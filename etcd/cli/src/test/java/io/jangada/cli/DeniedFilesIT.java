// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files of another user. The programs run as root without capabilities: permissions then hold as for any user, and the build's folder stays
 * readable.
 */
@Tag("thorough")
@Tag("program")
class DeniedFilesIT {
    private static final String SERVER = "server --data-dir=data --wal-dir=log"
            + " --listen-peer-urls=http://127.0.0.1:0 --listen-client-urls=http://127.0.0.1:0"
            + " --advertise-client-urls=http://127.0.0.1:1 ";

    private Path folder = Path.of("");

    @BeforeEach
    void enter(@TempDir Path empty) throws IOException {
        folder = empty.toRealPath();
        assumeTrue(shell("test $(id -u) = 0 && command -v setpriv").exitCode() == 0,
                "needs root and setpriv");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server --config-file=file", SERVER + "--log-outputs=file",
        SERVER + "--cert-file=file --key-file=file --listen-client-urls=https://127.0.0.1:0",
        SERVER + "--auth-token=jwt,sign-method=RS256,priv-key=file",
        SERVER + "--auth-token=jwt,sign-method=HS256,priv-key=file",
        "get key --cacert=file --endpoints=https://127.0.0.1:1",
        "snapshot restore file --data-dir=data"})
    void aFileIsNamedWithItsOwnerTheUserAndTheRemedy(String command) {
        assertThat(refusal("install -o 4711 -g 4712 -m 640 /dev/null file", command)).endsWith(
                "permission denied: @/file belongs to user 4711 (group 4712, rw-r-----), and this"
                        + " process runs as user root. Run it as user 4711, or change the owner:"
                        + " chown 0 @/file");
    }

    @Test
    void theRemedyLeavesTheFilesOfOthersAlone() {
        assertThat(refusal("install -d -o 4711 shared", SERVER + "--log-outputs=shared/new/log"))
                .contains("@/shared belongs to user 4711")
                .endsWith("use a directory that user root may write");
        assertThat(refusal("true", SERVER + "--data-dir=shared")).endsWith("chown 0 @/shared");
        assertThat(refusal("chmod 700 shared; ln -s shared/file link", "server --config-file=link"))
                .contains("@/shared belongs to user 4711")
                .endsWith("use a directory that user root may enter");
    }

    @Test
    void theOwnerChangesTheMode() {
        String line = refusal("install -m 0 /dev/null \"it's\"", "server --config-file=\"it's\"");

        assertThat(shell(remedy(line) + "; stat -c %a it*").output()).isEqualTo("600\n");
    }

    @Test
    void oneCommandReturnsAllDataToTheMember() throws Exception {
        EtcdServer.start(ServerFlags.config(FlagValues.of(FlagArguments.parse(List.of(
                SERVER.replace("server ", "").replace("dir=", "dir=" + folder + "/").split(" "))),
                Map.of()))).close();
        for (String files : List.of("data", "data/member/db/MANIFEST*", "log/*")) {
            String line = refusal("chown -R 4711 " + files + "; chmod go= " + files, SERVER);

            assertThat(line).contains("belongs to user 4711")
                    .endsWith("chown -R 0 @/" + Path.of(files).getName(0));
            assertThat(shell(remedy(line) + "; find . -user 4711").output()).isEmpty();
        }
    }

    /** The last line of {@code command}, which must fail. An at sign stands for the folder. */
    private String refusal(String preparation, String command) {
        Program.Result result = shell(preparation
                + "; exec setpriv --bounding-set -all --inh-caps -all \"$1\" " + command);
        assertThat(result.exitCode()).as(result.output())
                .isEqualTo(command.startsWith("get ") ? 128 : 1);
        assertThat(result.output()).doesNotContain("Exception");
        return result.output().lines().toList().getLast().replace(folder.toString(), "@");
    }

    private static String remedy(String line) {
        return line.substring(line.lastIndexOf(": ") + 2).replace('@', '.');
    }

    private Program.Result shell(String script) {
        return Program.run(Map.of(),
                List.of("bash", "-ec", "cd \"$0\"; " + script, folder.toString(), Program.path()));
    }
}
