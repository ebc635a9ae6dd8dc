// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.EtcdServer;
import io.jangada.server.Restoration;
import io.jangada.server.StartException;
import io.jangada.server.StoppedMember;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application brings older libraries than ours. A member either refuses them at its start, or works with them. The build copies them. */
@Tag("slow")
class OldJarsTest {
    private static final Path TOO_OLD = Path.of("target/too-old-jars");
    private static final Path OLDEST = Path.of("target/oldest-jars");
    /** These calls work without what is missing. */
    private static final String GUARDED = ".*/(NettyLoops|TcpRuntime) uses io/netty/channel/.*"
            + "|.*/Http2Codec\\$Builder\\.encoderEnforceMaxRstFramesPerWindow";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"netty-handler-4.1.111.Final.jar, Netty, 4.1.112",
        "grpc-stub-1.73.0.jar, gRPC, 1.74.0", "protobuf-java-3.24.4.jar, protobuf, 3.25.0",
        "rocksdbjni-8.8.1-linux64.jar, RocksDB, 9.4.0", "slf4j-api-1.7.36.jar, SLF4J, 2.0.0",
        "gson-2.10.1.jar, Gson, 2.11.0", "snakeyaml-1.33.jar, SnakeYAML, 2.0",
        "prometheus-metrics-core-1.1.0.jar, Prometheus client, 1.3.6",
        "prometheus-metrics-model-1.3.1.jar, Prometheus client, 1.3.6"})
    void jarThatIsTooOldIsRefusedByName(String jar, String library, String needed)
            throws Exception {
        try (URLClassLoader loader = loader(classPathWith(List.of(TOO_OLD.resolve(jar))))) {
            loader.loadClass(Refusals.class.getName())
                    .getMethod("ofEachEntry", Path.class, String.class, String.class)
                    .invoke(null, folder, jar, library + " " + needed + " or later");
        }

        assertThat(folder).isEmptyDirectory();
        assertThat(files(OLDEST)).as("the jars that the other tests use")
                .anyMatch(file -> artifact(file).equals(artifact(Path.of(jar)))
                        && file.toString().contains("-" + needed));
        assertThat(Path.of("../../docs/library/versions.md")).content()
                .contains("| " + library + " | " + needed + " |");
    }

    /* Each of these jars is new enough, but they do not work with the rest of Netty. */
    @Test
    void jarsOfTwoNettyVersionsAreRefusedAtTheStart() throws Exception {
        List<Path> mixed = files(OLDEST).stream()
                .filter(jar -> artifact(jar).matches("netty-(handler|common)")).toList();
        try (URLClassLoader loader = loader(classPathWith(mixed))) {
            loader.loadClass(Refusals.class.getName()).getMethod("ofMixedJars", Path.class)
                    .invoke(null, folder);
        }
    }

    /* The member itself works with this Netty. Only gRPC's client, which discovery uses, needs a newer one. */
    @Test
    void discoveryRefusesANettyThatIsTooOldForGrpc() throws Exception {
        List<Path> netty = files(OLDEST).stream().filter(OldJarsTest::isNetty).toList();
        try (URLClassLoader loader = loader(withoutOurNetty(classPathWith(netty)));
                var registry = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            loader.loadClass(Refusals.class.getName())
                    .getMethod("ofDiscovery", Path.class, int.class)
                    .invoke(null, folder, registry.getLocalPort());
        }
    }

    /* Also on paths that no test takes. If this fails, raise the version in JarCheck or Libraries. */
    @Test
    void oldestJarsHaveAllThatWeUse() throws IOException {
        List<Path> classPath = withoutOurNetty(classPathWith(files(OLDEST)));
        List<String> missing = new ArrayList<>();
        try (URLClassLoader loader = loader(classPath)) {
            Linkage linkage = new Linkage(loader);
            for (Path entry : classPath) {
                if (entry.toString().endsWith(".jar")) {
                    try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                        missing.addAll(missing(jar.getPath("io/jangada"), linkage));
                    }
                } else if (!entry.toString().endsWith("test-classes")) {
                    missing.addAll(missing(entry.resolve("io/jangada"), linkage));
                }
            }
        }

        assertThat(missing).as("the library's uses of Netty 4.2")
                .anyMatch(use -> use.endsWith("/IoHandlerFactory"));
        assertThat(missing).as("the server's")
                .anyMatch(use -> use.endsWith(".encoderEnforceMaxRstFramesPerWindow"));
        assertThat(missing).filteredOn(use -> !use.matches(GUARDED)).isEmpty();
    }

    /* That takes more than linkage: RocksDB's options are texts. One JVM can load only one RocksDB. */
    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "needs Linux on amd64")
    void memberKeepsItsDataWithTheOldestJars() throws Exception {
        Path output = folder.resolve("output");
        Process member = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder, "-cp",
                withoutOurNetty(classPathWith(files(OLDEST))).stream().map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)),
                Restart.class.getName()).redirectErrorStream(true).redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = member.waitFor();
            assertThat(exitCode).as("%s", Files.readString(output)).isZero();
        } finally {
            member.destroyForcibly();
        }
    }

    /** Runs in a class loader with the old jars. */
    public static final class Refusals {
        private Refusals() {}

        public static void ofEachEntry(Path directory, String jar, String remedy) throws Exception {
            ServerConfig config = config(directory);
            Path snapshot = directory.resolve("snapshot");
            for (ThrowingCallable entry : List.<ThrowingCallable>of(
                    () -> EtcdServer.start(config).close(), () -> EtcdCluster.of(1).close(),
                    () -> StoppedMember.defragment(config),
                    () -> StoppedMember.save(config, snapshot),
                    () -> Restoration.restore(config, snapshot, false, RevisionBump.NONE))) {
                assertThatExceptionOfType(StartException.class).isThrownBy(entry)
                        .withMessageContainingAll(jar + " is too old", remedy);
            }
        }

        public static void ofMixedJars(Path directory) throws Exception {
            ServerConfig config = config(directory);
            assertThatExceptionOfType(StartException.class)
                    .isThrownBy(() -> EtcdServer.start(config).close())
                    .withMessageContainingAll("missing or too old", "io.netty.");
        }

        public static void ofDiscovery(Path directory, int registryPort) throws Exception {
            ServerConfig config = config(directory, "--discovery-token=token",
                    "--discovery-endpoints=http://127.0.0.1:" + registryPort);
            assertThatExceptionOfType(StartException.class)
                    .isThrownBy(() -> EtcdServer.start(config).close()).withMessageContainingAll(
                            "netty-codec-4.1.112.Final.jar is too old", "Netty 4.2.17 or later");
        }

        private static ServerConfig config(Path directory, String... more) throws Exception {
            List<String> flags = new ArrayList<>(List.of("--data-dir=" + directory.resolve("data"),
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--advertise-client-urls=http://127.0.0.1:0",
                    "--listen-peer-urls=http://127.0.0.1:0"));
            flags.addAll(List.of(more));
            return ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of()));
        }
    }

    /** Runs in a JVM with the old jars. */
    static final class Restart {
        private static final ByteString KEY = ByteString.copyFromUtf8("key");
        private static final ByteString VALUE = ByteString.copyFromUtf8("value".repeat(1_000));

        private Restart() {}

        public static void main(String[] arguments) throws Exception {
            try (EtcdCluster cluster = EtcdCluster.builder().mutualTls()
                    .options(member -> member.warningApplyDuration(Duration.ofNanos(1))).start()) {
                ManagedChannel channel = connect(cluster);
                var kv = KVGrpc.newBlockingStub(channel);
                var _ = kv.put(PutRequest.newBuilder().setKey(KEY).build());
                long revision = kv.put(PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build())
                        .getHeader().getRevision();
                var _ = kv.compact(CompactionRequest.newBuilder().setRevision(revision)
                        .setPhysical(true).build());
                var _ = MaintenanceGrpc.newBlockingStub(channel)
                        .defragment(DefragmentRequest.getDefaultInstance());
                channel.shutdownNow();

                EtcdMember member = cluster.leader();
                member.stop();
                member.start();
                cluster.awaitReady();

                channel = connect(cluster);
                assertThat(KVGrpc.newBlockingStub(channel)
                        .range(RangeRequest.newBuilder().setKey(KEY).build()).getKvs(0).getValue())
                        .isEqualTo(VALUE);
                channel.shutdownNow();
            }
        }

        private static ManagedChannel connect(EtcdCluster cluster) throws IOException {
            ClientCertificate files = cluster.clientCertificate();
            return Grpc.newChannelBuilder(cluster.endpoints().getFirst().getAuthority(),
                    TlsChannelCredentials.newBuilder().trustManager(files.caFile().toFile())
                            .keyManager(files.certificateFile().toFile(), files.keyFile().toFile())
                            .build())
                    .build();
        }
    }

    /** This test's class path, with {@code jars} instead of our versions of them. */
    private static List<Path> classPathWith(List<Path> jars) {
        assertThat(jars).isNotEmpty().allMatch(Files::exists);
        List<String> replaced = jars.stream().map(OldJarsTest::artifact).toList();
        return Stream.concat(jars.stream(),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(Path::of).filter(entry -> !replaced.contains(artifact(entry))))
                .toList();
    }

    /* Netty 4.2 has jars that 4.1 lacks. */
    private static List<Path> withoutOurNetty(List<Path> classPath) {
        return classPath.stream().filter(jar -> jar.startsWith(OLDEST) || !isNetty(jar)).toList();
    }

    private static boolean isNetty(Path jar) {
        return artifact(jar).startsWith("netty-");
    }

    private static String artifact(Path jar) {
        return String.valueOf(jar.getFileName()).replaceFirst("-\\d.*", "");
    }

    private static URLClassLoader loader(List<Path> classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static List<String> missing(Path root, Linkage linkage) throws IOException {
        List<String> missing = new ArrayList<>();
        if (Files.exists(root)) {
            for (Path file : files(root)) {
                if (file.toString().endsWith(".class")) {
                    missing.addAll(linkage.missing(Files.readAllBytes(file)));
                }
            }
        }
        return missing;
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
