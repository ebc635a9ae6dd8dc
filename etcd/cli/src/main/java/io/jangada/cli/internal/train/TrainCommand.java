// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.train;

import io.jangada.cli.demo.DemoMember;
import io.jangada.cli.demo.DemoPorts;
import io.jangada.cli.internal.server.OldGeneration;
import io.jangada.cli.internal.server.ServerCommand;
import io.jangada.server.EtcdServer;
import io.jangada.server.internal.ports.LoopbackKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs members in this process, so that the JVM can record the classes that they load and the methods that they use most. Their clients
 * run in other processes, {@link TrainLoad} and {@code TrainClientCommand}: each start of a member loads all recorded classes.
 */
@Command(name = "train", hidden = true, description = "Creates the AOT caches, which speed up later starts.")
public final class TrainCommand implements Callable<Integer> {
    /** A number, not a time: so the recorded methods hardly depend on the speed of the building machine. */
    @Option(names = "--puts", defaultValue = "15000", description = "The number of puts in the training load.")
    private int puts;

    private final List<EtcdServer> servers = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        OldGeneration.collectWhenDoubled(); // A server needs its classes, too.
        Path folder = Files.createTempDirectory("jangada-train");
        try {
            train(folder);
        } finally {
            servers.forEach(EtcdServer::close);
            delete(folder);
        }
        return 0;
    }

    private void train(Path folder) throws Exception {
        announce("1/5 starting two clusters, one of them with mTLS");
        List<DemoMember.Address> trio = DemoPorts.any();
        List<String> plain = cluster(folder, trio, UnaryOperator.identity());
        List<DemoMember.Address> pair = DemoPorts.any().subList(0, 2);
        Path keyFolder = folder.resolve("keys");
        List<String> keys = LoopbackKeys.create(keyFolder);
        List<String> tls = cluster(folder.resolve("tls"), pair, flags -> withTls(flags, keys));
        announce("2/5 sending requests");
        load(plain, tls, keyFolder);
        announce("3/5 restarting a member");
        restartFirst(DemoMember.flags(folder, trio.getFirst(), trio));
        announce("4/5 creating the caches of the client commands");
        clientCommands(plain, "https://" + tls.getFirst(), keyFolder);
        announce("5/5 creating the server's cache");
    }

    /* The launcher shows only the lines with this prefix. */
    private static void announce(String step) {
        System.out.println("train: " + step);
    }

    /** Starts a cluster, and returns its endpoints once it is ready. */
    private List<String> cluster(Path folder, List<DemoMember.Address> addresses,
            UnaryOperator<List<String>> flags) throws Exception {
        for (DemoMember.Address address : addresses) {
            servers.add(ServerCommand
                    .startForTraining(flags.apply(DemoMember.flags(folder, address, addresses))));
        }
        for (EtcdServer server : servers) {
            server.ready().get(5, TimeUnit.MINUTES);
        }
        return addresses.stream().map(DemoMember.Address::clientEndpoint).toList();
    }

    /* Only a restart reads a log and a database. */
    private void restartFirst(List<String> flags) throws Exception {
        servers.getFirst().close();
        servers.set(0, ServerCommand.startForTraining(flags));
        servers.getFirst().ready().get(5, TimeUnit.MINUTES);
    }

    private static List<String> withTls(List<String> flags, List<String> keyFlags) {
        return Stream.concat(flags.stream().map(flag -> flag.replace("http://", "https://")),
                keyFlags.stream()
                        .flatMap(flag -> Stream.of(flag, flag.replaceFirst("--", "--peer-"))))
                .toList();
    }

    private void load(List<String> endpoints, List<String> tlsEndpoints, Path keyFolder)
            throws IOException, InterruptedException {
        run("the load generator", new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), "io.jangada.cli.internal.train.TrainLoad",
                String.join(",", endpoints), String.join(",", tlsEndpoints), keyFolder.toString(),
                Integer.toString(puts)));
    }

    private static void clientCommands(List<String> endpoints, String tlsEndpoint, Path keyFolder)
            throws IOException, InterruptedException {
        Path program = Path.of(System.getProperty("jangada.home", "."), "bin", "jangada");
        ProcessBuilder commands = new ProcessBuilder(program.toString(), "train-client",
                tlsEndpoint, keyFolder.toString());
        commands.environment().put("JANGADA_ENDPOINTS", String.join(",", endpoints));
        // The recording JVM is slow, and the building machine may be busy.
        commands.environment().put("JANGADA_COMMAND_TIMEOUT", "5m");
        commands.environment().put("JANGADA_DIAL_TIMEOUT", "5m");
        run("the client commands", commands);
    }

    private static void run(String what, ProcessBuilder program)
            throws IOException, InterruptedException {
        int exitCode = program.inheritIO().start().waitFor();
        if (exitCode != 0) {
            throw new IllegalStateException(
                    "AOT cache training failed: " + what + " exited with code " + exitCode);
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
