// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member, a user, a role and a key whose name has an escape sequence and a second line. */
@Tag("slow")
class OddNamesTest {
    private static final String ODD = "ann\u001b[31m\nsecond";
    private static final String ESCAPED = "ann\\u001b[31m\\nsecond";
    private static final String TERMINAL = "jangada.terminal";

    @SuppressWarnings("NullAway.Init") // Set in start().
    private static ServerHere server;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = new ServerHere(folder, "--name=" + ODD);
        server.output("put", ODD, ODD);
        server.output("user", "add", ODD, "--new-user-password=p");
        server.output("user", "grant-role", ODD, "root");
        server.output("role", "add", ODD);
        server.output("role", "grant-permission", ODD, "read", ODD);
        server.addRoot();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Runs {@code command} as the odd user, with the odd name for the word NAME. */
    private static String run(String command) {
        List<String> words = List.of((command + " --password=p --user NAME").split(" ", -1));
        return server.run(words.stream().map(word -> word.replace("NAME", ODD))
                .toArray(String[]::new)).output();
    }

    @ParameterizedTest
    @ValueSource(strings = {"trace get k", "doctor", "member list", "member list -w table",
        "member list -w json", "user list", "user get NAME", "user get NAME --detail", "role list",
        "role get NAME", "get k --NAME", "top", "top -w table"})
    void aNameStaysTextInAnswersAndErrors(String command) {
        assertThat(run(command)).contains(ESCAPED).doesNotContain("\u001b");
    }

    @Test
    void aPipeGetsKeysAndValuesExactly() {
        assertThat(run("get NAME")).isEqualTo(ODD + "\n" + ODD + "\n");
    }

    @Test
    void aTerminalGetsKeysAndValuesAsText() {
        System.setProperty(TERMINAL, "true");
        try {
            assertThat(run("get NAME")).isEqualTo(ESCAPED + "\nann\\u001b[31m\nsecond\n");
        } finally {
            System.clearProperty(TERMINAL);
        }
    }
}
