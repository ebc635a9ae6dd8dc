// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.cli.internal.server.DoctorServerCommand;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.Applier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;

/**
 * The rows of docs/server/troubleshooting.md in which a member does not start, except for those of {@link RowsOfImportsIT} and {@link
 * RowsOfDamageIT}.
 */
@Tag("program")
class RowsOfStartsIT {
    private static final String EXISTING = "--initial-cluster-state=existing";
    private static final String SIZE = "/_etcd/registry/t/_config/size";

    /** The launcher has a mount namespace of its own, in which the usual folders have no JDK. */
    @Row("needs a JDK 25 or later")
    void noJava(Scene scene) {
        String hide = "for d in /usr/lib/jvm /usr/java /opt; do [ ! -d $d ] || mount -t tmpfs none $d;"
                + " done; ! command -v java && exec \"$@\"";
        Function<List<String>, Program.Result> withoutJava = command -> Program.run(
                Map.of("JAVA_HOME", "/none", "HOME", "/none", "PATH", "/usr/bin:/bin"),
                Stream.concat(Stream.of("unshare", "--mount", "sh", "-ec", hide, "sh"),
                        command.stream()).toList());
        assumeTrue(Program.isInstalled("unshare")
                && withoutJava.apply(List.of("test", "-x", Program.path())).exitCode() == 0,
                "needs unshare and the right to mount, to hide the JDK");

        scene.shows(withoutJava.apply(List.of(Program.path(), "server", "--help")).output());
        scene.assertSays(
                withoutJava.apply(List.of(Program.path(), "doctor", "server", "--help")).output());
    }

    @Row("cannot listen on …")
    void busyPort(Scene scene) throws Exception {
        var busy = scene.own(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        Host host = scene.host("m1",
                "--listen-client-urls=http://127.0.0.1:" + busy.getLocalPort());

        assertOneLine(runServer(host), "cannot listen on", Integer.toString(busy.getLocalPort()));

        assertThat(host.path("")).doesNotExist();
        scene.assertRefused(host);
    }

    @Row("data directory … is in use by another process")
    void directoryInUse(Scene scene) throws Exception {
        Host first = scene.host("m1").serve();
        Host second = scene.host("m1", "--data-dir=" + first.path(""));
        String report = Program.capture(() -> DoctorServerCommand.execute(second.flags(), () -> 0))
                .output();

        scene.shows(second.refusal());

        assertOneLine(runServer(second), first.path("") + " is in use by another process");
        scene.assertSays(report);
    }

    @Row("data directory … cannot be used")
    void directoryIsAFile(Scene scene) throws Exception {
        Host host = scene.host("m1");
        Files.createFile(host.path(""));
        Program.Result report = scene.doctorServer(host);

        scene.shows(host.refusal());

        scene.assertSays(report.output());
        assertOneLine(runServer(host), host.path("") + " cannot be used");
        // Bitnami's script deletes the member's data if it finds the level fatal.
        Program.Result asEtcd = run(host,
                Path.of(Program.path()).resolveSibling("etcd").toString());
        assertThat(asEtcd.exitCode()).isOne();
        assertThat(asEtcd.output().lines()).satisfiesExactly(
                line -> assertThat(line).contains("\"level\":\"error\"", host.path("").toString()),
                line -> assertThat(line).startsWith("jangada: "));
    }

    @Row("… belongs to …, but this is …")
    void logOfAnotherCluster(Scene scene) throws Exception {
        Host own = scene.host("m1").serve();
        Host other = scene.host("m2").serve();
        own.close();
        other.close();

        scene.assertRefused(own.set("--wal-dir=" + other.path("member/wal")));

        Program.Result ended = runServer(own);
        assertThat(ended.exitCode()).as(ended.output()).isOne();
        assertThat(ended.output().lines().toList().getLast()).contains("belongs to")
                .containsIgnoringCase("cluster");

        Files.write(other.path("member/wal/member"),
                Files.readAllBytes(own.path("member/wal/member")));
        assertThat(scene.doctorServer(other).output())
                .containsPattern("problem +data .* belongs to");
        assertThat(Scene.run("snapshot", "save", "--data-dir=" + other.path(""),
                scene.folder().resolve("rescued").toString()).exitCode()).isZero();
    }

    private static Program.Result runServer(Host host) {
        return run(host, Program.path(), "server");
    }

    /** Runs {@code command} as a process with the flags of {@code host}, until it ends. */
    private static Program.Result run(Host host, String... command) {
        return Program.run(Map.of("JANGADA_JAVA_OPTS", MemberProcess.JAVA_OPTIONS),
                Stream.concat(Stream.of(command), host.flags().stream()).toList());
    }

    /** Asserts that a process has ended with exit code 1 and a single line, which has {@code words}. */
    private static void assertOneLine(Program.Result ended, String... words) {
        assertThat(ended.exitCode()).as(ended.output()).isOne();
        assertThat(ended.output().strip()).hasLineCount(1).contains(words).doesNotContain("\tat ");
    }

    @Row("has data that is not Jangada's")
    void foreignData(Scene scene) throws Exception {
        Host host = scene.host("m1");
        Files.createDirectories(host.path("member/photos"));

        scene.assertRefused(host);
    }

    @Row("--initial-cluster has …, which is another address")
    void ownUrlDiffers(Scene scene) throws Exception {
        scene.assertRefused(scene.host("m1").knows(List.of(scene.host("m1"))));
    }

    @Row("the member at … belongs to cluster …, not to the new one of --initial-cluster and --initial-cluster-token")
    void newClusterBesideAnOldOne(Scene scene) throws Exception {
        Host old = scene.host("m1").serve();
        Host host = scene.host("m2");

        scene.assertRefused(host.knows(List.of(old, host)));
    }

    @Row.Slow
    @Row("cannot join: … knows no member at …")
    void notAdded(Scene scene) throws Exception {
        Host old = scene.host("m1").serve();
        Host host = scene.host("m2", EXISTING);

        scene.assertRefused(host.knows(List.of(old, host)));
    }

    @Row("names no other member to ask")
    void nobodyToJoin(Scene scene) throws Exception {
        scene.assertRefused(scene.host("m1", EXISTING));
    }

    @Row("discovery: size key not found")
    void registryWithoutSize(Scene scene) throws Exception {
        scene.assertRefused(discovering(scene, scene.host("registry").serve()));
    }

    @Row("discovery: cluster is full")
    void registryIsFull(Scene scene) throws Exception {
        Host registry = scene.host("registry").serve();
        registry.put(SIZE, "1");
        Host first = discovering(scene, registry);
        assertThat(scene.doctorServer(first).output())
                .contains("no peer or discovery registry rejected this member");
        assertThat(registry.run("get", "/", "--prefix", "--keys-only").strip())
                .as("the doctor registers nobody").isEqualTo(SIZE);
        first.serve();

        scene.assertRefused(discovering(scene, registry));
    }

    private static Host discovering(Scene scene, Host registry) throws IOException {
        return scene.host("m1", "--discovery-token=t", "--discovery-dial-timeout=60s",
                "--discovery-request-timeout=60s", "--discovery-endpoints=" + registry.endpoint());
    }

    @Row("has been permanently removed from the cluster")
    void removed(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3, "--strict-reconfig-check=false");
        Host leader = RowsOfPeersIT.leader(hosts);
        String id = leader.id();
        Scene.await("the removal", () -> {
            leader.attempt("member", "remove", id, "--command-timeout=2s");
            return leader.hasEnded();
        });
        leader.close();

        scene.assertRefused(leader);
    }

    @Row("but this program reads")
    void newerIdentity(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        host.close();
        String lines = "jangada-member 99\n";
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.UTF_8));
        Files.writeString(host.path("member/identity"),
                lines + Long.toHexString(checksum.getValue()) + "\n");

        scene.assertRefused(host);
    }

    @Row("but this program knows")
    void newerState(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        host.close();
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(host.path("member/db"), RocksLimits.DEFAULT))) {
            ApplyBatch batch = store.beginBatch();
            batch.putMeta(AppliedRecord.NAME,
                    AppliedRecord.encode(AppliedState.NONE, Applier.VERSION + 1));
            batch.commit();
            store.persist();
        }

        scene.assertRefused(host);
    }

    @Row("found data inconsistency with peers")
    void differsAtTheStart(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Host wrong = hosts.getLast().falsify().set("--feature-gates=InitialCorruptCheck=true");
        hosts.getFirst().run("get", "key");
        String report = scene.doctorServer(wrong).output();

        wrong.runToItsEnd();

        assertThat(report).containsPattern("ok +data ");
        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("cannot join, since the other members belong to different clusters or restores")
    void oldMemberBesideARestoredOne(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Path snapshot = hosts.get(0).save();
        hosts.get(0).restore(snapshot).start();

        scene.assertRefused(hosts.get(1).wipe());
    }

    @Row("cannot force a new cluster")
    void forcedWithoutALog(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        host.close();
        Folders.delete(host.path("member/wal"));

        scene.assertRefused(host.set("--force-new-cluster=true"));
    }

    /** The directory is as a restore leaves it if it is killed before its last step. */
    @Row("has an unfinished restore")
    void unfinishedRestore(Scene scene) throws Exception {
        Host host = scene.cluster(1).getFirst();
        host.restore(host.save());
        Files.move(host.path("member"),
                Files.createDirectory(host.path("member.restoring")).resolve("member"));

        scene.assertRefused(host);
    }
}
