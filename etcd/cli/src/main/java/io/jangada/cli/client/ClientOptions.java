// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.log.Logging;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.Secrets;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.connection.ClientTls;
import io.jangada.toolclient.connection.Connecting;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.HttpsProxy;
import io.jangada.toolclient.connection.MessageSizes;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** etcdctl's global flags, which every client command has. */
public final class ClientOptions {
    private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";

    @Option(names = "--endpoints", split = ",", paramLabel = "[https://]HOST:PORT", defaultValue = DEFAULT_ENDPOINT, hidden = true, description = "Comma-separated member endpoints (default: ${DEFAULT-VALUE}).")
    private List<String> endpoints = List.of();

    @Option(names = "--dial-timeout", paramLabel = "DURATION", defaultValue = "2s", converter = GoDurationConverter.class, hidden = true, description = "Timeout for connecting to each endpoint when you list several endpoints; 0 means the value of --command-timeout (default: ${DEFAULT-VALUE}).")
    private Duration dialTimeout = Duration.ofSeconds(2);

    @Option(names = "--command-timeout", paramLabel = "DURATION", defaultValue = "5s", converter = GoDurationConverter.class, hidden = true, description = "Request timeout (default: ${DEFAULT-VALUE}).")
    private Duration commandTimeout = Duration.ofSeconds(5);

    @Option(names = "--keepalive-time", paramLabel = "DURATION", defaultValue = "2s", converter = GoDurationConverter.class, hidden = true, description = "Keepalive ping interval on active connections (default: ${DEFAULT-VALUE}).")
    private Duration keepaliveTime = Duration.ofSeconds(2);

    @Option(names = "--keepalive-timeout", paramLabel = "DURATION", defaultValue = "6s", converter = GoDurationConverter.class, hidden = true, description = "Keepalive ping timeout (default: ${DEFAULT-VALUE}).")
    private Duration keepaliveTimeout = Duration.ofSeconds(6);

    @Option(names = "--user", paramLabel = "NAME[:PASSWORD]", hidden = true, description = "User name. The command prompts for the password if you omit it.")
    private String user = "";

    @Option(names = "--password", paramLabel = "PASSWORD", hidden = true, description = "Password for --user. With this flag, give only the name in --user.")
    private String password = "";

    @Option(names = {"-w",
        "--write-out"}, paramLabel = "FORMAT", defaultValue = "simple", hidden = true, description = "Output format: simple, json, fields, protobuf or table (default: ${DEFAULT-VALUE}).")
    private String format = "simple";

    @Option(names = "--hex", fallbackValue = "true", hidden = true, description = "Print keys and values as \\xNN in the simple format, and IDs in hexadecimal in other formats.")
    private boolean hex;

    @Option(names = "--auth-jwt-token", paramLabel = "TOKEN", hidden = true, description = "Authenticate with this token instead of --user.")
    private String token = "";

    @Option(names = "--max-request-bytes", paramLabel = "N", defaultValue = "0", hidden = true, description = "Maximum request size; 0 means 2 MiB (default: ${DEFAULT-VALUE}).")
    private int requestBytesMax;

    @Option(names = "--max-recv-bytes", paramLabel = "N", defaultValue = "0", hidden = true, description = "Maximum response size; 0 means 2 GiB (default: ${DEFAULT-VALUE}).")
    private int responseBytesMax;

    @Option(names = "--debug", fallbackValue = "true", hidden = true, description = "Log gRPC activity to standard error.")
    private boolean debug;

    @Mixin
    private Discovery discovery = new Discovery();

    @Mixin
    private TlsFlags tls = new TlsFlags();

    /** Flags that picocli will set. */
    public ClientOptions() {}

    /** Takes the flags from {@code plain}. */
    public ClientOptions(PlainArguments plain) {
        endpoints = List.of(plain.text("--endpoints", DEFAULT_ENDPOINT).split(",", 0));
        dialTimeout = plain.duration("--dial-timeout", dialTimeout);
        commandTimeout = plain.duration("--command-timeout", commandTimeout);
        keepaliveTime = plain.duration("--keepalive-time", keepaliveTime);
        keepaliveTimeout = plain.duration("--keepalive-timeout", keepaliveTimeout);
        user = plain.text("--user", user);
        password = plain.text("--password", password);
        format = plain.text("--write-out", "-w", format);
        hex = plain.isOn("--hex");
        token = plain.text("--auth-jwt-token", token);
        requestBytesMax = plain.smallNumber("--max-request-bytes", requestBytesMax);
        responseBytesMax = plain.smallNumber("--max-recv-bytes", responseBytesMax);
        debug = plain.isOn("--debug");
        discovery.take(plain);
        tls.take(plain);
    }

    /** The work of a command once there is a client. */
    public interface Work {
        /** Sends requests with {@code etcd}, and prints the answers with {@code printer}. */
        void run(EtcdClient etcd, Printer printer)
                throws IOException, InterruptedException, StatusException;
    }

    /**
     * Connects, does {@code work}, and closes the connections; returns exit code 0.
     *
     * @throws CommandFailure if the format, a TLS file or the user is invalid, or the server refuses a request
     */
    public int run(Work work) throws IOException, InterruptedException {
        return run(work, new HttpsProxy(System.getenv()));
    }

    /** Like {@link #run(Work)}, but ignores HTTPS_PROXY. For commands that run beside the members, or need that proxy only for S3. */
    public int runWithoutProxy(Work work) throws IOException, InterruptedException {
        return run(work, HttpsProxy.NONE);
    }

    private int run(Work work, HttpsProxy proxy) throws IOException, InterruptedException {
        if (debug) {
            Logging.showConnections();
        }
        var printer = printer(System.out);
        try (EtcdClient etcd = connect(proxy)) {
            return run(work, etcd, printer);
        }
    }

    private static int run(Work work, EtcdClient etcd, Printer printer)
            throws IOException, InterruptedException {
        Status refused;
        try {
            work.run(etcd, printer);
            return 0;
        } catch (StatusRuntimeException e) {
            refused = e.getStatus();
        } catch (StatusException e) {
            refused = e.getStatus();
        }
        if (refused.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            etcd.unreachable().forEach(StandardError::say);
        }
        throw CommandFailure.error(Refusals.text(refused));
    }

    Printer printer(PrintStream out) {
        return new Printer(Format.named(format), hex, out);
    }

    ClientTls tls() {
        return tls.settings();
    }

    Duration commandTimeout() {
        return commandTimeout;
    }

    List<String> endpoints() {
        // Output repeats the endpoints, and no connection uses a password in them.
        return endpoints.stream().map(String::strip).map(Secrets::hidden)
                .filter(one -> !one.isEmpty()).distinct()
                .toList();
    }

    /** The address of each of the {@link #endpoints}; empty if an endpoint or a flag asks for more than a plain call over TCP. */
    List<URI> plainAddresses() {
        boolean isPlain = user.isEmpty() && password.isEmpty() && token.isEmpty() && !debug
                && !discovery.isAsked() && requestBytesMax == 0 && responseBytesMax == 0;
        List<URI> addresses = endpoints().stream().flatMap(one -> tls().plainAddress(one).stream())
                .toList();
        return isPlain && addresses.size() == endpoints().size() ? addresses : List.of();
    }

    private EtcdClient connect(HttpsProxy proxy) {
        try {
            return new EtcdClient(
                    discovery.endpoints(endpoints()),
                    new Connecting(tls(), commandTimeout.toMillis(),
                            (dialTimeout.isZero() ? commandTimeout : dialTimeout).toMillis(),
                            Math.max(1, keepaliveTime.toMillis()),
                            Math.max(1, keepaliveTimeout.toMillis()),
                            MessageSizes.of(requestBytesMax, responseBytesMax), proxy),
                    token.isEmpty()
                            ? Passwords.credentials(user, password)
                            : new Credentials("", "", token));
        } catch (IllegalArgumentException refused) {
            throw CommandFailure.badArguments(String.valueOf(refused.getMessage()));
        }
    }
}
