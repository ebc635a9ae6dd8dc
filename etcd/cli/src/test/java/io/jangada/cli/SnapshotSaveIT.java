// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.server.EtcdServer;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which member {@code snapshot save} takes, and what it leaves behind. */
@Tag("thorough")
@Tag("backups")
class SnapshotSaveIT {
    private final Path folder;
    private final Path backups;
    private final Path file;

    SnapshotSaveIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        backups = Files.createDirectory(folder.resolve("backups"));
        file = backups.resolve("latest.db");
    }

    @Test
    void memberWithoutAQuorumIsSavedOnlyIfNamedAlone() throws Exception {
        List<MemberUrls> pair = List.of(MemberUrls.free("m1"), MemberUrls.free("m2"));
        MemberUrls stale = pair.getFirst();
        try (EtcdServer survivor = start(stale, pair);
                var current = new ServerHere(folder.resolve("current"))) {
            try (EtcdServer lost = start(pair.getLast(), pair)) {
                CompletableFuture.allOf(survivor.ready(), lost.ready()).get();
            }
            current.output("put", "key", "value");

            assertThat(save(0, stale.endpoint() + "," + current.endpoint()))
                    .doesNotContain("Warning");
            assertThat(status(file).keys()).isEqualTo(1);
            assertThat(save(0, stale.endpoint())).contains("Warning: ",
                    "may be missing acknowledged writes");
            assertThat(status(file).keys()).isZero();
        }
    }

    @Test
    void fencedMemberIsSavedButACorruptOneOnlyFromItsDirectory() throws Exception {
        Path data = folder.resolve("data");
        try (var member = new ServerHere(data);
                var client = new EtcdClient(List.of(member.endpoint()), 60_000)) {
            AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setAlarm(AlarmType.CORRUPT)
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE);
            long id = client.maintenance()
                    .alarm(alarm.setMemberID(Fences.of(5, 1).getMemberID()).build()).getHeader()
                    .getMemberId();
            assertThat(save(0, member.endpoint())).doesNotContain("Warning");
            byte[] good = Files.readAllBytes(file);

            client.maintenance().alarm(alarm.setMemberID(id).build());
            assertThat(save(1, member.endpoint())).contains("has a CORRUPT alarm");
            assertThat(file).hasBinaryContent(good);
        }
        run(0, "snapshot", "save", "--data-dir=" + data, file.toString());
        assertThat(run(5, "snapshot", "save", "--data-dir=" + data, backups.toString()))
                .contains("not a regular file");
        assertThat(backups.toFile().list()).containsExactly("latest.db");
    }

    @Test
    void savesThatTimeOutOrAreKilledLeaveNothing() throws Exception {
        Semaphore calls = new Semaphore(0);
        Server silent = silentMember(calls);
        List<String> save = List.of("snapshot", "save", "--endpoints=127.0.0.1:" + silent.getPort(),
                file.toString());
        List<String> patient = List.of(Program.path(), "--command-timeout=10m",
                "--keepalive-time=10m");
        try (var killed = new LoggedProcess(folder.resolve("killed.log"));
                var stopped = new LoggedProcess(folder.resolve("stopped.log"))) {
            for (LoggedProcess process : List.of(killed, stopped)) {
                process.start(patient, save);
                calls.acquire();
            }
            killed.kill();
            killed.awaitExit();
            assertThat(backups.toFile().list()).hasSize(2);

            assertThat(run(1,
                    Stream.concat(save.stream(), Stream.of("--command-timeout=1s"))
                            .toArray(String[]::new)))
                    .contains("context deadline exceeded");
            assertThat(backups.toFile().list()).as("of the running save").hasSize(1);

            stopped.stop();
            assertThat(backups).isEmptyDirectory();
        } finally {
            silent.shutdownNow();
        }
    }

    /** {@code -Djangada.etcd=PROGRAM} chooses the etcd. */
    @Test
    void fileForAnOlderEtcdHasNoVersionAndRestoresThere() throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd (Debian: etcd-server and etcd-client)");
        String dest = Files.createDirectory(folder.resolve("dest")).toString();
        Path past = folder.resolve("past.db");
        try (var member = new ServerHere(folder.resolve("data"));
                var backup = new LoggedProcess(folder.resolve("backup.log"))) {
            member.output("put", "key", "value");
            member.output("snapshot", "save", "--for-older-etcd", file.toString());
            backup.start(List.of(Program.path()),
                    List.of("backup", "run", dest, "--endpoints=" + member.endpoint(),
                            "--dial-timeout=60s"))
                    .says("saved a snapshot");
            backup.stop();
        }
        assertThat(run(128, "backup", "restore", dest, "--for-older-etcd"))
                .contains("needs --to-file");
        run(0, "backup", "restore", dest, "--for-older-etcd", "--to-file=" + past);
        for (Path snapshot : List.of(file, past)) {
            assertThat(status(snapshot).version()).isEmpty();
            assertThat(readInEtcd(snapshot)).isEqualTo("key\nvalue\n");
        }
    }

    private EtcdServer start(MemberUrls member, List<MemberUrls> all) throws Exception {
        return EtcdServer.start(ServerFlags.config(FlagValues.of(
                FlagArguments.parse(member.flags(folder.resolve(member.name()), all)), Map.of())));
    }

    private String readInEtcd(Path snapshot) throws Exception {
        Path program = Path.of(System.getProperty("jangada.etcd", "etcd"));
        Path etcdutl = program.resolveSibling("etcdutl");
        Path home = Files.createTempDirectory(folder, "etcd");
        MemberUrls urls = MemberUrls.free("e1");
        List<String> restore = new ArrayList<>(
                List.of(Files.exists(etcdutl) ? etcdutl.toString() : "etcdctl", "snapshot",
                        "restore", snapshot.toString()));
        restore.addAll(urls.restoreFlags(home.resolve("data"), List.of(urls)));
        Program.Result restored = Program.run(Map.of(), restore);
        assertThat(restored.exitCode()).as(restored.output()).isZero();
        try (var etcd = new LoggedProcess(home.resolve("log"))) {
            etcd.start(List.of(program.toString()), urls.flags(home.resolve("data"), List.of(urls)))
                    .awaitReady();
            return RealEtcdctl.at(urls.endpoint()).run("get", "key");
        }
    }

    /* Accepts calls for a snapshot, and sends nothing. */
    private static Server silentMember(Semaphore calls) throws IOException {
        return NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                        out.onNext(StatusResponse.newBuilder().setDbSize(100_000_000).build());
                        out.onCompleted();
                    }

                    @Override
                    public void snapshot(SnapshotRequest request,
                            StreamObserver<SnapshotResponse> out) {
                        calls.release();
                    }
                }).build().start();
    }

    private String save(int exitCode, String endpoints) {
        return run(exitCode, "snapshot", "save", "--command-timeout=60s", "--dial-timeout=60s",
                "--endpoints=" + endpoints, file.toString());
    }

    private static String run(int exitCode, String... arguments) {
        Program.Result result = Program.here(arguments);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static SnapshotStatus status(Path snapshot) throws IOException {
        try (SnapshotFile saved = SnapshotFile.open(snapshot)) {
            return saved.status();
        }
    }
}
