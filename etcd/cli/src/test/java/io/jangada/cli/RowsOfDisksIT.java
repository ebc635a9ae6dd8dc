// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md about disks, space, and state machines that lag. */
@Tag("program")
class RowsOfDisksIT {
    private static final String MEGABYTE = "x".repeat(1_000_000);
    private static final String WARNS_AT_EACH_BATCH = "--warning-apply-duration=1ns";

    @Row("disk nearly full, this member refuses proposals until there is room")
    void fullDisk(Scene scene) throws Exception {
        Host host = scene.host("m1");
        scene.mount(Files.createDirectories(host.path("")), "-t", "tmpfs", "-o", "size=100m",
                "jangada-test");
        host.serve();

        assertThat(Program.run(Map.of("LC_ALL", "C"),
                List.of("cp", "/dev/zero", host.path("filling").toString())).output())
                .contains("No space left on device");
        Scene.await("a refused put",
                () -> host.attempt("put", "key", MEGABYTE).exitCode() != 0 && scene.hasHappened());

        scene.assertDiagnosed(host);
    }

    /** Writes to the log fail behind the first megabyte of a file (getrlimit(2), RLIMIT_FSIZE). */
    @Row("member stops: the disk has failed")
    void failedDisk(Scene scene) throws Exception {
        assumeTrue(Program.isInstalled("prlimit"), "needs prlimit (Debian: util-linux)");
        MemberProcess member = scene.processes(1).start().awaitLeader();
        assertThat(isPut(member, "long", MEGABYTE)).isTrue();

        limitFileBytes(member, Integer.toString(MEGABYTE.length()));

        assertThat(isPut(member, "refused", "")).isFalse();
        Scene.await("another start", () -> scene.hasSeen("the member starts again"));
        scene.assertDiagnosed(member.clientEndpoint());

        limitFileBytes(member, "unlimited");

        Scene.await("a write to the same process", () -> isPut(member, "short", ""));
        assertThat(Cluster.contents(member)).containsKeys("long", "short");
        assertThat(member.stop()).isZero();
    }

    /** Sets only the soft limit, so that the test can lift it again. */
    private static void limitFileBytes(MemberProcess member, String bytes) {
        Program.Result result = Program.run(Map.of(),
                List.of("prlimit", "--pid=" + member.pid(), "--fsize=" + bytes + ":"));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static boolean isPut(MemberProcess member, String key, String value) {
        try {
            return member.kv(60_000)
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value)).build())
                    .hasHeader();
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    @Row.Slow
    @Row("the disk is slow")
    void slowDisk(Scene scene) throws Exception {
        assumeTrue(Program.isInstalled("strace")
                && Program.run(Map.of(), List.of("strace", "true")).exitCode() == 0,
                "needs strace, and the right to trace");
        Cluster cluster = scene.processes(1);
        MemberProcess member = cluster.members().getFirst();
        // Of the member's forces, only those of the log and the database are fdatasync.
        member.launcher(wrapper(scene, "strace -D -f --seccomp-bpf -o /dev/null -e trace=fdatasync"
                + " -P " + member.dataDir().resolve("member/wal/0000000000000001.wal")
                + " -e inject=fdatasync:delay_enter=600000:when=3+ " + Program.path()));

        cluster.start();
        Scene.await("a slow put", () -> {
            Scene.run("--endpoints=" + member.clientEndpoint(), "put", "key", "value");
            return scene.hasHappened();
        });

        scene.assertDiagnosed(member.clientEndpoint());
    }

    /** A launcher that runs {@code command} with its own arguments. */
    private static Path wrapper(Scene scene, String command) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(scene.folder().resolve("launcher"),
                        "#!/bin/sh\nexec " + command + " \"$@\"\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    @Row.Slow
    @Row("the leader hands over, because its state machine lags")
    void leaderAppliesNothing(Scene scene) throws Exception {
        Host leader = RowsOfPeersIT
                .leader(scene.cluster(3, WARNS_AT_EACH_BATCH, "--election-timeout=5000"));

        stallApplyLoop(scene, leader);
        putUntilItHappens(scene, leader);

        scene.assertDiagnosed(leader);
    }

    @Row.Slow
    @Row("the state machine lags, and the log is at its limit on the disk")
    void followerAppliesNothing(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3, WARNS_AT_EACH_BATCH, "--max-wal-bytes=0",
                "--election-timeout=5000");
        Host leader = RowsOfPeersIT.leader(hosts);

        stallApplyLoop(scene, hosts.get(hosts.indexOf(leader) == 0 ? 1 : 0));
        putUntilItHappens(scene, leader);

        scene.assertDiagnosed(leader);
    }

    /** The loop hangs in its next warning, as it does if nobody reads the pipe of the log. */
    private static void stallApplyLoop(Scene scene, Host host) {
        String thread = "apply-" + host.id();
        var end = new CompletableFuture<Void>();
        scene.own(Bug.atLogLine("apply request took too long", () -> {
            if (Thread.currentThread().getName().startsWith(thread)) {
                end.join();
            }
        }));
        scene.own(() -> end.complete(null));
    }

    private static void putUntilItHappens(Scene scene, Host host) {
        Scene.await("the message", () -> {
            host.attempt("put", "key", MEGABYTE, "--command-timeout=50ms");
            return scene.hasHappened();
        });
    }

    /** The leader keeps the entries for the stopped member only on its disk. */
    @Row.Slow
    @Row("old entries cannot be read")
    void damagedEntriesForAMemberThatLags(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3, "--election-timeout=5000");
        Host leader = RowsOfPeersIT.leader(hosts);
        Host away = hosts.get(hosts.indexOf(leader) == 0 ? 1 : 0);
        away.close();
        leader.put("key", "missed");
        for (int i = 0; i < 100; i++) {
            leader.put("key", MEGABYTE);
        }

        assertThat(Host.flip(leader.path("member/wal"), ".wal", "missed")).isPositive();
        away.start();

        scene.assertDiagnosed(leader);
    }

    /** The first release writes the log. The second one finds the disk full when it changes the format, and is killed twice. */
    @Row.Slow
    @Row("an earlier release dropped writes")
    void upgradeOnAFullDisk(Scene scene) throws Exception {
        assumeTrue(Program.isInstalled("strace"), "needs strace");
        Path first = Release.withVersion(1).launcher();
        Path second = Release.withVersion(2).launcher();
        Cluster cluster = scene.processes(1);
        MemberProcess member = cluster.members().getFirst();
        Path failing = wrapper(scene, "strace -D -f --seccomp-bpf -o /dev/null -P "
                + member.dataDir().resolve("member/wal/0000000000000001-0000000000000001.segments")
                + " -e trace=rename,renameat,renameat2"
                + " -e inject=rename,renameat,renameat2:error=ENOSPC:when=1 " + second);
        for (Path launcher : List.of(first, failing, second)) {
            member.launcher(launcher);
            cluster.start();
            Program.Result put = Scene.run("--endpoints=" + member.clientEndpoint(),
                    "--command-timeout=60s", "put", "key", "value");
            assertThat(put.exitCode()).as(put.output()).isZero();
            member.kill();
        }

        member.launcher(Release.THIS_BUILD.launcher());
        cluster.start();

        scene.assertDiagnosed(member.clientEndpoint());
    }

    @Row("one of two copies is missing or damaged")
    void copyCannotBeWritten(Scene scene) throws Exception {
        Host host = scene.host("m1").serve().damage("member", "identity.copy", "jangada");
        Files.createDirectories(host.path("member/identity.copy.tmp/in-the-way"));

        host.serve();

        scene.assertDiagnosed(host);
    }

    @Row("other users of the machine may be able to read")
    void permissionsCannotBeChanged(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        host.close();
        Path old = Files.setPosixFilePermissions(
                Files.createFile(host.path("member/snap/old.snap.broken")),
                PosixFilePermissions.fromString("rw-r--r--"));
        scene.mount(old, "--bind", "-o", "ro", old.toString());

        host.serve();

        scene.assertDiagnosed(host);
    }

    @Row("database exceeds its quota")
    void quota(Scene scene) throws Exception {
        Host host = scene.host("m1", "--quota-backend-bytes=500000").serve();

        assertThat(host.attempt("put", "key", MEGABYTE, "--command-timeout=60s").output())
                .contains("database space exceeded");

        scene.assertDiagnosed(host);
    }

    @Row("the current keys leave no space for a write")
    void currentKeysFillTheQuota(Scene scene) throws Exception {
        Host host = scene
                .host("m1", "--quota-backend-bytes=1200000", "--auto-compaction-mode=size").serve();
        assertThat(host.attempt("put", "key", MEGABYTE, "--command-timeout=60s").exitCode())
                .isZero();

        assertThat(host.attempt("put", "other", MEGABYTE, "--command-timeout=60s").output())
                .contains("database space exceeded");

        scene.assertDiagnosed(host);
    }
}
