// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.cli.client.GoDurationConverter;
import io.jangada.client.AdminClient;
import io.jangada.client.AdminException;
import io.jangada.client.RaftClient;
import io.jangada.network.HostPort;
import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.TlsClient;
import io.jangada.raftnode.Member;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that all commands of {@code jangada groups} have. */
final class GroupsOptions {
    @Option(names = "--hosts", split = ",", paramLabel = "HOST:PORT", description = "Client addresses of one or more instances of your application (the port of its ClientService). The command discovers the other instances.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--cluster-id", paramLabel = "ID", description = "Hexadecimal cluster ID.")
    private String clusterId = "";

    @Option(names = "--cacert", paramLabel = "FILE", description = "Use TLS with this CA file.")
    private @Nullable Path authority;

    @Option(names = "--cert", paramLabel = "FILE", description = "Use mTLS with this client certificate.")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "Private key for --cert.")
    private @Nullable Path key;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "1m", converter = GoDurationConverter.class, description = "Timeout, including retries (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(names = {"-w",
        "--write-out"}, paramLabel = "FORMAT", defaultValue = "table", description = "Output format: table or json"
                + " (default: ${DEFAULT-VALUE}).")
    private String format = "";

    /** The work of one command. */
    interface Work {
        Output run(AdminClient admin) throws AdminException, InterruptedException;
    }

    /** Connects, runs {@code work}, prints its output, and returns the exit code. */
    int run(Work work) throws IOException, InterruptedException {
        if (!format.equals("table") && !format.equals("json")) {
            throw CommandFailure
                    .error("--write-out is " + GoText.quoted(format) + ", must be table or json");
        }
        try (RaftClient client = builder().open()) {
            return work.run(client.admin()).print(format.equals("json"));
        } catch (AdminException failed) {
            throw CommandFailure.error(failed.getMessage() + (failed.isInDoubt()
                    ? " (the request may still take effect: check with jangada groups show)"
                    : ""));
        }
    }

    private RaftClient.Builder builder() {
        if (hosts.isEmpty() || clusterId.isEmpty()) {
            throw CommandFailure.error(
                    "--hosts and --cluster-id are required: pass both, or set JANGADA_HOSTS and JANGADA_CLUSTER_ID");
        }
        if ((certificate == null) != (key == null)) {
            throw CommandFailure.error("--cert and --key must be used together");
        }
        RaftClient.Builder builder = RaftClient.builder(id("--cluster-id", clusterId),
                hosts.stream().map(GroupsOptions::address).toList()).timeout(timeout);
        Optional<KeyFiles> keys = certificate == null || key == null
                ? Optional.empty()
                : Optional.of(new KeyFiles(certificate, key));
        return authority == null && keys.isEmpty()
                ? builder
                : builder.tls(new TlsClient(Optional.ofNullable(authority), keys,
                        TlsClient.Trust.AUTHORITIES));
    }

    static long id(String name, String text) {
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException _) {
            throw CommandFailure.error(name + " is " + GoText.quoted(text)
                    + ", must be a hexadecimal ID of up to 16 digits");
        }
    }

    static HostPort address(String text) {
        if (!text.matches("[^/\\s,]+:[1-9]\\d{0,4}")) {
            throw CommandFailure
                    .error("the address " + GoText.quoted(text) + " must have the form HOST:PORT");
        }
        return Member.of(1, text).addresses().getFirst();
    }
}
