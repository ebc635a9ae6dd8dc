// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.MemberUrls;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A cluster of one member in this JVM, for tests of commands. */
final class ServerHere implements AutoCloseable {
    private final List<String> flags;
    private final String endpoint;
    private final EtcdServer server;

    /** Starts the member with {@code more} flags, and waits until it serves. */
    ServerHere(Path folder, String... more) throws Exception {
        flags = flags(folder, more);
        FlagValues values = FlagValues.of(FlagArguments.parse(flags), Map.of());
        endpoint = values.text("listen-client-urls");
        server = EtcdServer.start(ServerFlags.config(values), ServerOptions.of(values));
        server.ready().get(1, TimeUnit.MINUTES);
    }

    /** The flags of a member at free ports; {@code more} override them. */
    static List<String> flags(Path folder, String... more) throws IOException {
        List<String> all = MemberUrls.free("m1").flags(folder, List.of());
        all.add("--bcrypt-cost=4");
        all.addAll(List.of(more));
        return all;
    }

    String endpoint() {
        return endpoint;
    }

    List<String> flags() {
        return flags;
    }

    /** Runs a client command against this member. */
    Program.Result run(String... arguments) {
        List<String> all = new ArrayList<>(
                List.of("--endpoints=" + endpoint, "--command-timeout=60s"));
        all.addAll(List.of(arguments));
        return Program.here(all.toArray(new String[0]));
    }

    /** The same for a command that must succeed; returns its output. */
    String output(String... arguments) {
        Program.Result result = run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Turns authentication on, with the user {@code root:r}. */
    void addRoot() {
        output("user", "add", "root:r");
        output("user", "grant-role", "root", "root");
        output("auth", "enable");
    }

    @Override
    public void close() {
        server.close();
    }
}
