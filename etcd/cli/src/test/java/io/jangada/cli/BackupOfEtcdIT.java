// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups of etcd, which Jangada checks and restores. {@link BackupIT} tests the other direction. */
@Tag("thorough")
@Tag("program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set in fillAndSave().
class BackupOfEtcdIT {
    private Path withoutAuth;
    private Path withAuth;
    /** The database file of the stopped etcd. */
    private Path database;
    /** The revision of both snapshots. */
    private long revision;
    /** What root could read when {@link #withAuth} was saved. */
    private List<String> saved;

    @BeforeAll
    void fillAndSave(@TempDir Path folder) throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd (Debian: etcd-server and etcd-client)");
        withoutAuth = folder.resolve("without-auth");
        withAuth = folder.resolve("with-auth");
        try (EtcdProcess etcd = EtcdProcess.start(folder, SampleUsers.CHEAP)) {
            RealEtcdctl client = RealEtcdctl.at(etcd.endpoint());
            SampleHistory.write(client);
            SampleUsers.add(client);
            revision = SampleHistory.revision(client);
            client.run("snapshot", "save", withoutAuth.toString());

            SampleUsers.enableAndChange(client);
            client.as(SampleUsers.ROOT).run("snapshot", "save", withAuth.toString());
            saved = SampleHistory.read(client.as(SampleUsers.ROOT));

            etcd.stop();
            database = Files.copy(etcd.database(), folder.resolve("database"));
        }
    }

    @Test
    void threeMembersRestoreHistoryUsersAndRoles(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(3, folder, Cluster.STEADY, SampleUsers.CHEAP)) {
            for (MemberProcess member : cluster.members()) {
                Program.Result restored = member.restore(withAuth);
                assertThat(restored.exitCode()).as(restored.output()).isZero();
                member.start();
            }
            List<RealEtcdctl> clients = cluster.members().stream()
                    .map(member -> RealEtcdctl.at(member.clientEndpoint())).toList();

            for (RealEtcdctl client : clients) {
                RealEtcdctl root = client.as(SampleUsers.ROOT);
                Cluster.await("a member that lets root in", 120, () -> root.succeeds("get", "k1"));
                assertThat(SampleHistory.read(root)).isEqualTo(saved);
                SampleUsers.assertSameAs(withAuth, client, folder);
            }
            clients.forEach(SampleUsers::assertGuarded); // It writes, so it follows the comparisons.
            SampleUsers.assertChangeable(clients.getFirst());

            clients.getFirst().as(SampleUsers.ROOT).run("auth", "disable");
            RealEtcdctl.at(cluster.endpoints()).run("put", "after", "restore");
            MemberProcess leader = cluster.awaitLeader();
            leader.kill();
            leader.start();
            cluster.awaitLeaderEverywhere();
            assertThat(cluster.assertEqualData()).containsEntry("after", "restore");
        }
    }

    @Test
    void authenticationStaysOffAndPasswordsAreKept(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        String peerUrl = Cluster.freeAddress("m1").peerUrl();
        assertRestores(withoutAuth.toString(), "--name=m1",
                "--data-dir=" + data, "--initial-cluster=m1=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl);

        try (var member = new ServerHere(data, "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl)) {
            RealEtcdctl client = RealEtcdctl.at(member.endpoint());
            assertThat(client.run("put", "after", "restore")).isEqualTo("OK\n");
            SampleUsers.assertPasswordsCountOnceEnabled(client);
        }
    }

    @Test
    void copyOfTheDatabaseNeedsSkipHashCheck(@TempDir Path folder) {
        String target = "--data-dir=" + folder.resolve("data");

        assertOneLine(1, "has no SHA-256 at its end", "restore", database.toString(), target);
        assertRestores(database.toString(), target, "--skip-hash-check");
    }

    @Test
    void errorsHaveTheExitCodesOfEtcdctl(@TempDir Path folder) throws Exception {
        Path snapshot = Files.copy(withoutAuth, folder.resolve("snapshot"));
        String file = snapshot.toString();
        String target = folder.resolve("target").toString();
        assertOneLine(0, " is sound: revision " + revision + ", ", "verify", file);
        assertOneLine(128, "snapshot verify requires exactly one argument", "verify");
        assertOneLine(128, "snapshot status requires exactly one argument", "status", file, file);
        assertOneLine(128, "snapshot save requires exactly one argument", "save");
        assertOneLine(128, "--mark-compacted is required", "restore", file, "--bump-revision", "1");
        assertOneLine(128, "--mark-compacted is required", "restore", file, "--mark-compacted");
        assertOneLine(128, "must be between 0 and ", "restore", file, "--bump-revision", "-1",
                "--mark-compacted");
        assertOneLine(1, "there is no file " + target, "status", target);
        assertOneLine(5, "cannot save to " + target + "/x: NoSuchFileException", "save",
                target + "/x", "--endpoints=" + Cluster.freeAddress("none").clientEndpoint());
        assertOneLine(1, "is not empty", "restore", file, "--data-dir", folder.toString());

        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length / 3] ^= 4;
        Files.write(snapshot, bytes);
        assertOneLine(1, "was corrupted or modified after it was saved", "verify", file);
        assertOneLine(1, "Error: expected sha256 ", "restore", file, "--data-dir", target);
        assertThat(Path.of(target)).doesNotExist();
    }

    private static void assertRestores(String... arguments) {
        Program.Result result = snapshot(
                Stream.concat(Stream.of("restore"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(result.output()).startsWith("restored ");
        assertThat(result.exitCode()).isZero();
    }

    /** Runs {@code jangada snapshot}, which must print a single line with {@code text}. */
    private static void assertOneLine(int exitCode, String text, String... arguments) {
        Program.Result result = snapshot(arguments);
        assertThat(result.output()).contains(text).hasLineCount(1);
        assertThat(result.exitCode()).as(text).isEqualTo(exitCode);
    }

    private static Program.Result snapshot(String... arguments) {
        return Program.here(
                Stream.concat(Stream.of("snapshot"), Stream.of(arguments)).toArray(String[]::new));
    }
}
