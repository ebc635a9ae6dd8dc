// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.grpc.ManagedChannel;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Processes of Jangada or etcd with mutual TLS, and the commands that back them up, each with 256 MiB of heap. For one thread. */
final class BackedUpCluster implements AutoCloseable {
    static final List<String> JANGADA = List.of(Program.path(), "server");
    static final String ETCD = System.getProperty("jangada.etcd", "etcd");

    private final Path folder;
    private final List<MemberUrls> urls = new ArrayList<>();
    private final List<LoggedProcess> members = new ArrayList<>();
    private final List<LoggedProcess> commands = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Transport transport;
    private final Map<String, String> variables;

    BackedUpCluster(Path folder, int size) throws IOException {
        this.folder = folder;
        Files.createDirectory(folder.resolve("dest"));
        TestAuthority authority = new TestAuthority(folder, "site");
        PeerTls root = authority.mutual("root", "127.0.0.1");
        transport = Transport.mutual(authority.mutual("member", "127.0.0.1"), root);
        for (int i = 1; i <= size; i++) {
            MemberUrls plain = MemberUrls.free("m" + i);
            urls.add(new MemberUrls(plain.name(), transport.url(plain.clientUrl()),
                    transport.peerUrl(plain.peerUrl())));
            members.add(process(plain.name()));
        }
        variables = Map.of("JANGADA_ENDPOINTS",
                urls.stream().map(MemberUrls::clientUrl).collect(Collectors.joining(",")),
                "JANGADA_CACERT", authority.file().toString(), "JANGADA_CERT",
                root.certificateFile().toString(),
                "JANGADA_KEY", root.keyFile().toString(), "JANGADA_DIAL_TIMEOUT", "30s",
                "JANGADA_COMMAND_TIMEOUT", "30s");
    }

    private LoggedProcess process(String name) {
        Path log = folder.resolve(name + ".log");
        return (Scale.PRESENT == Scale.FULL
                ? LoggedProcess.atFullSpeed(log)
                : new LoggedProcess(log)).directory(folder);
    }

    /** Starts all members, and returns a connection to the first, as the user root. */
    ManagedChannel start(List<String> program) throws IOException {
        for (int i = 0; i < urls.size(); i++) {
            List<String> flags = urls.get(i).flags(dataDir(urls.get(i)), urls);
            flags.addAll(transport.options());
            flags.addAll(List.of("--quota-backend-bytes=" + (8L << 30), "--bcrypt-cost=4",
                    "--election-timeout=3000"));
            members.get(i).start(program, flags);
        }
        members.forEach(LoggedProcess::awaitReady);
        channels.add(transport.channel().apply(urls.getFirst().endpoint()));
        return channels.getLast();
    }

    private Path dataDir(MemberUrls member) {
        return folder.resolve(member.name() + ".data");
    }

    /** Starts a command of Jangada in the test's folder. */
    LoggedProcess jangada(String... arguments) throws IOException {
        return command(List.of(Program.path()), List.of(arguments));
    }

    LoggedProcess command(List<String> program, List<String> arguments) throws IOException {
        LoggedProcess command = process("command-" + commands.size());
        commands.add(command);
        command.environment().putAll(variables);
        command.environment().merge("JANGADA_JAVA_OPTS", " -Xmx256m", String::concat);
        return command.start(program, arguments);
    }

    /** Runs a restore command for each member, and returns the last output. */
    String restoreAll(String... command) throws IOException {
        String output = "";
        for (MemberUrls member : urls) {
            output = command(List.of(command), member.restoreFlags(dataDir(member), urls)).exits(0);
        }
        return output;
    }

    Duration cpuTime() {
        return members.stream()
                .map(member -> member.process().info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Kills the commands first, so that the backup stores nothing more. Then it kills the members, and deletes their data. */
    void destroy() throws IOException {
        close();
        for (MemberUrls member : urls) {
            MoreFiles.deleteRecursively(dataDir(member), RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    @Override
    public void close() {
        commands.forEach(LoggedProcess::kill);
        members.forEach(LoggedProcess::kill);
        commands.forEach(LoggedProcess::close);
        members.forEach(LoggedProcess::close);
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
