// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.demo.DemoMember;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One machine of the server's manual, which gives its commands to a shell. Machine N has member mN and the address 10.0.0.N. Only
 * addresses, paths and placeholders change on the way: addresses become ports of loopback, and paths move into the machine's folder. For
 * one thread.
 */
final class Machine implements AutoCloseable {
    private static final String DATA_DIR = "/var/lib/jangada";
    /** What {@code …} stands for on machine 1. */
    private static final String OWN_FLAGS = "--data-dir " + DATA_DIR
            + " --listen-client-urls http://10.0.0.1:2379 --advertise-client-urls http://10.0.0.1:2379"
            + " --listen-peer-urls http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380";
    /** The page shows what m1 does. In a list of members, its address follows its name, and stays. */
    private static final Pattern ADDRESS_OF_M1 = Pattern.compile("(?<!m1=http://)10\\.0\\.0\\.1:");
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d):(2379|2380)");
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<![\\w$])[A-Z]+(?![\\w=])");
    private static final Pattern PATH = Pattern.compile("(?<![^ :=])/(var|opt)\\b");

    private final int number;
    private final Path root;
    private final List<DemoMember.Address> addresses;
    private final ManagedChannel channel;
    private final Map<String, String> placeholders = new HashMap<>();
    private final LoggedProcess server;
    /** The variables of the server and of all other commands. */
    private final Map<String, String> environment;

    /** Machine {@code number}, from 1, among those with {@code addresses}. It has the programs of this build. */
    Machine(int number, Path folder, List<DemoMember.Address> addresses) throws IOException {
        this.number = number;
        this.addresses = addresses;
        root = folder.resolve("machine" + number);
        Files.createDirectories(root.resolve("var/lib"));
        Files.createDirectories(root.resolve("opt"));
        channel = Transport.PLAIN.channel().apply(endpoint());
        server = new LoggedProcess(root.resolve("server.log"));
        environment = server.environment();
        environment.put("ETCDCTL_ENDPOINTS", endpoint());
        environment.put("no_proxy", "127.0.0.1");
        // A loaded machine may need longer than the clients' defaults.
        environment.put("ETCDCTL_COMMAND_TIMEOUT", "60s");
        environment.put("ETCDCTL_DIAL_TIMEOUT", "60s");
        install(Path.of(Program.path()));
    }

    /** Lets the shell find programs beside {@code program} first. */
    Machine install(Path program) {
        return variable("PATH", program.getParent() + File.pathSeparator + System.getenv("PATH"));
    }

    Machine variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Gives a placeholder of the page its value. */
    Machine with(String placeholder, Object value) {
        placeholders.put(placeholder, value.toString());
        return this;
    }

    /** Runs {@code command}, which must succeed, and returns its output. */
    String run(String command) {
        Program.Result result = attempt(command);
        assertThat(result.exitCode()).as("%s%n%s", localized(command), result.output()).isZero();
        return result.output();
    }

    Program.Result attempt(String command) {
        return Program.run(environment, shell(localized(command)));
    }

    /** Starts the server with {@code command}. */
    void start(String command) throws IOException {
        server.start(shell("exec " + localized(command)), List.of());
    }

    private List<String> shell(String script) {
        return List.of("bash", "-ec", "cd \"$0\"\n" + script, root.toString());
    }

    /** The command as this machine's operator types it. */
    String localized(String command) {
        String text = PLACEHOLDER.matcher(command).replaceAll(word -> Matcher
                .quoteReplacement(placeholders.getOrDefault(word.group(), word.group())));
        text = text.replace("…", OWN_FLAGS).replace("--name m1", "--name m" + number);
        text = ADDRESS_OF_M1.matcher(text).replaceAll("10.0.0." + number + ":");
        text = ADDRESS.matcher(text).replaceAll(address -> {
            DemoMember.Address real = addresses.get(Integer.parseInt(address.group(1)) - 1);
            return "127.0.0.1:"
                    + (address.group(2).equals("2379") ? real.clientPort() : real.peerPort());
        });
        return PATH.matcher(text).replaceAll(path -> Matcher.quoteReplacement(root + path.group()));
    }

    /** Waits until the server has logged {@code text} since its last start. */
    void awaitLogged(String text) {
        server.says(text);
        channel.resetConnectBackoff();
    }

    /** The server's log since its last start. */
    String logged() {
        return server.output();
    }

    /** Stops the server with SIGTERM. */
    void stop() {
        assertThat(server.stop()).as(this::logged).isZero();
    }

    void kill() {
        server.close();
    }

    int awaitExit() {
        return server.awaitExit();
    }

    /** The working directory of the commands. */
    Path root() {
        return root;
    }

    Path dataDir() {
        return Path.of(root + DATA_DIR);
    }

    String endpoint() {
        return addresses.get(number - 1).clientEndpoint();
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withWaitForReady()
                .withDeadlineAfter(Polling.PATIENCE);
    }

    StatusResponse status() {
        return MaintenanceGrpc.newBlockingStub(channel).withWaitForReady()
                .withDeadlineAfter(Polling.PATIENCE)
                .status(StatusRequest.getDefaultInstance());
    }

    boolean leads() {
        StatusResponse status = status();
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** The member's ID, as commands and logs write it. */
    String id() {
        return Long.toHexString(status().getHeader().getMemberId());
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.close();
    }
}
