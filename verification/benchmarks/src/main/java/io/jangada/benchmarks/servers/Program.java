// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A server that {@code --servers} names: etcd, or a build of Jangada. Immutable. */
public record Program(String name, String path, boolean isEtcd) {
    /** The description of {@code --servers}. */
    public static final String HELP = "etcd, etcd-two-ports (with --listen-client-http-urls), jangada, or NAME=PROGRAM for another build of Jangada.";
    /** The name of etcd with a separate port for HTTP. */
    static final String ETCD_TWO_PORTS = "etcd-two-ports";
    private static final List<String> FLAGS = List.of("--quota-backend-bytes=8589934592",
            "--logger=zap", "--log-level=warn");

    /** The programs of {@code servers}, one for each name. An unknown name is a usage error of {@code command}. */
    public static List<Program> parse(CommandLine command, List<String> servers, String etcd,
            String jangada) {
        Map<String, Program> programs = new LinkedHashMap<>();
        for (String server : servers) {
            String[] words = server.split("=", 2);
            programs.put(words[0], switch (server) {
                case "etcd", ETCD_TWO_PORTS -> new Program(server, etcd, true);
                case "jangada" -> new Program(server, jangada, false);
                case String _ when words.length == 2 -> new Program(words[0], words[1], false);
                default -> throw new CommandLine.ParameterException(command, "--servers " + server
                        + " is not etcd, etcd-two-ports, jangada or NAME=PROGRAM");
            });
        }
        return List.copyOf(programs.values());
    }

    /** The first line of the version. The program of a checkout also builds itself in this call, and not while a cluster waits for it. */
    public String version() throws IOException {
        try (BufferedReader output = new ProcessBuilder(path, "--version")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start().inputReader()) {
            return output.lines().toList().stream().findFirst()
                    .orElseThrow(() -> new IOException(path + " prints no version"));
        }
    }

    /** A cluster that does not run yet, in a new directory under {@code parent}. */
    public Cluster cluster(Path parent, int basePort, int members, List<String> flags)
            throws IOException {
        List<String> serve = isEtcd ? List.of(path) : List.of(path, "server");
        Cluster cluster = new Cluster(Stream.of(serve, FLAGS, flags).flatMap(List::stream).toList(),
                Files.createTempDirectory(parent, "cluster"), basePort, members, 1);
        if (name.equals(ETCD_TWO_PORTS)) {
            cluster.separateHttp();
        }
        return cluster;
    }

    /** The command that runs this server's {@code etcdctl} or {@code etcdutl}. */
    public List<String> tool(String tool) {
        return isEtcd
                ? List.of(Path.of(path).resolveSibling(tool).toString())
                : List.of(path, tool);
    }
}
