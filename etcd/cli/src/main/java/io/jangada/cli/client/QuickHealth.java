// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.cli.answer.HealthAnswer;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The first attempt of {@code endpoint health}, as a program of its own (ADR 21). It makes the command's two calls, and can only confirm
 * that all endpoints are healthy. In any other case it prints nothing, and the launcher runs the command itself.
 */
public final class QuickHealth {
    /** The exit code on which lib/probe.bash goes on. */
    private static final int UNDECIDED = 75;
    /** The attempt gets this part of {@code --command-timeout}, since the command may still need all of it. */
    private static final int TIME_PART = 10;
    /** With little CPU, a handshake alone takes longer. Then only the server's silence has the limit above. */
    private static final int TLS_TIME_PART = 2;
    /** The tag of field 1 with a length: the key of a range, and the header of an answer. */
    private static final byte FIRST_FIELD = 1 << 3 | 2;
    private static final byte[] RANGE = {FIRST_FIELD, 6, 'h', 'e', 'a', 'l', 't', 'h'};

    private QuickHealth() {}

    /** Takes the arguments of the program, and ends the process. */
    public static void main(String[] args) throws InterruptedException {
        System.exit(run(List.of(args), System.getenv(), System.out));
    }

    /** Returns the exit code. Connections that have not answered in time stay open. */
    public static int run(List<String> args, Map<String, String> environment, PrintStream out)
            throws InterruptedException {
        var arguments = new PlainArguments(args, environment);
        var options = new ClientOptions(arguments);
        boolean _ = arguments.takeCommand("etcdctl");
        List<URI> addresses = options.plainAddresses();
        if (!arguments.takeCommand("endpoint") || !arguments.takeCommand("health")
                || !arguments.arePlain() || addresses.isEmpty()) {
            return UNDECIDED;
        }
        boolean hasTls = options.endpoints().stream().anyMatch(options.tls()::encrypts);
        long millisMax = options.commandTimeout().toMillis() / (hasTls ? TLS_TIME_PART : TIME_PART);
        var asking = new FutureTask<>(
                () -> ask(options, addresses, hasTls ? options.tls().smallContext() : null));
        Thread.ofPlatform().daemon().start(asking); // The look-up of a name has no time limit of its own.
        try {
            options.printer(out).print(asking.get(millisMax, TimeUnit.MILLISECONDS));
            return 0;
        } catch (ExecutionException | TimeoutException | CommandFailure _) {
            return UNDECIDED;
        }
    }

    private static HealthAnswer ask(ClientOptions options, List<URI> addresses,
            @Nullable SSLContext tls) throws IOException {
        List<String> endpoints = options.endpoints();
        int silenceMillisMax = Math.clamp(options.commandTimeout().toMillis() / TIME_PART, 1,
                Integer.MAX_VALUE);
        List<HealthAnswer.Of> healthy = new ArrayList<>();
        for (int i = 0; i < endpoints.size(); i++) {
            long startNanos = System.nanoTime();
            try (var connection = new SmallConnection(addresses.get(i),
                    options.tls().encrypts(endpoints.get(i)) ? tls : null, silenceMillisMax)) {
                byte[] _ = connection.call("/etcdserverpb.KV/Range", RANGE);
                byte[] alarms = connection.call("/etcdserverpb.Maintenance/Alarm", new byte[0]);
                if (alarms.length < 2 || alarms[0] != FIRST_FIELD
                        || alarms[1] != alarms.length - 2) {
                    throw new IOException(
                            "the member may have an active alarm; repeating the health check to read the list of alarms");
                }
            }
            healthy.add(new HealthAnswer.Of(endpoints.get(i), System.nanoTime() - startNanos, ""));
        }
        return new HealthAnswer(healthy);
    }
}
