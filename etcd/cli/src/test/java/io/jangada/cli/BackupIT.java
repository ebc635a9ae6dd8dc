// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.server.config.Versions;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups of a cluster of Jangada, which Jangada and etcd restore. {@link BackupOfEtcdIT} tests the other direction. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set in fillAndSave().
class BackupIT {
    /** Has authentication on, once it is filled. */
    @AutoClose
    private Cluster source;
    /** What a client could read when the first two snapshots were saved. Authentication was off. */
    private List<String> saved;
    private Path byJangada;
    private Path byEtcdctl;
    private Path withAuth;

    @BeforeAll
    void fillAndSave(@TempDir Path folder) throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd (Debian: etcd-server and etcd-client)");
        byJangada = folder.resolve("by-jangada");
        byEtcdctl = folder.resolve("by-etcdctl");
        withAuth = folder.resolve("with-auth");
        source = new Cluster(3, folder.resolve("source"), Cluster.STEADY, SampleUsers.CHEAP)
                .start();
        RealEtcdctl first = RealEtcdctl.at(source.members().getFirst().clientEndpoint());
        SampleHistory.write(RealEtcdctl.at(source.endpoints()));
        SampleUsers.add(RealEtcdctl.at(source.endpoints()));
        source.awaitEqualIndex();

        first.run("snapshot", "save", byEtcdctl.toString());
        assertThat(save(source.endpoints(), byJangada).output()).isEqualTo(
                "Snapshot saved at " + byJangada + "\nServer version " + Versions.STORAGE + "\n");
        saved = SampleHistory.read(first);

        SampleUsers.enableAndChange(first);
        first.as(SampleUsers.ROOT).run("snapshot", "save", withAuth.toString());
    }

    @Test
    void threeMembersRestoreTheHistory(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(3, folder, Cluster.STEADY)) {
            for (MemberProcess member : cluster.members()) {
                Program.Result restored = member.restore(byJangada);
                assertThat(restored.exitCode()).as(restored.output()).isZero();
            }
            cluster.start();

            for (MemberProcess member : cluster.members()) {
                assertThat(SampleHistory.read(RealEtcdctl.at(member.clientEndpoint())))
                        .isEqualTo(saved);
            }
            assertThat(cluster.assertEqualData()).isNotEmpty();
        }
    }

    @Test
    void etcdRestoresTheHistoryAndGoesOn(@TempDir Path folder) throws Exception {
        try (EtcdProcess etcd = EtcdProcess.restored(byEtcdctl, folder)) {
            RealEtcdctl client = RealEtcdctl.at(etcd.endpoint());
            assertThat(SampleHistory.read(client)).isEqualTo(saved);

            assertThat(client.run("put", "after", "restore")).isEqualTo("OK\n");
            SampleUsers.assertPasswordsCountOnceEnabled(client);
            client.run("del", "--prefix", SampleHistory.PREFIX);
            client.run("compaction", Long.toString(SampleHistory.revision(client)));
            client.run("defrag");
            assertThat(client.run("get", "after")).isEqualTo("after\nrestore\n");
        }
    }

    @Test
    void etcdRestoresUsersAndRoles(@TempDir Path folder) throws Exception {
        try (EtcdProcess etcd = EtcdProcess.restored(withAuth, folder)) {
            RealEtcdctl client = RealEtcdctl.at(etcd.endpoint());

            SampleUsers.assertSameAs(withAuth, client, folder);
            SampleUsers.assertGuarded(client);
            SampleUsers.assertChangeable(client);
        }
    }

    @Test
    void statusHasTheHashAndRevisionThatEtcdctlFinds() {
        String[] status = {"snapshot", "status", byEtcdctl.toString()};

        assertThat(Program.here(status).output().split(", ", -1)).startsWith(
                Arrays.copyOf(RealEtcdctl.at(source.endpoints()).run(status).split(", ", -1), 2));
    }

    @Test
    void onlyRootMaySaveASnapshot(@TempDir Path folder) throws Exception {
        String endpoint = source.members().getFirst().clientEndpoint();
        Path snapshot = folder.resolve("snapshot");
        assertThat(save(endpoint, snapshot).output()).contains("user name is empty");
        assertThat(save(endpoint, snapshot, "--user", SampleUsers.ANN).output())
                .contains("permission denied");
        assertThat(save(endpoint, snapshot, "--user", "root:wrong").output())
                .contains("authentication failed, invalid user ID or password");
        assertThat(snapshot).doesNotExist();

        assertThat(save(endpoint, snapshot, "--user", SampleUsers.ROOT).output())
                .startsWith("Snapshot saved at " + snapshot + "\n");
        Path other = folder.resolve("other");
        assertThat(save(endpoint, other, "--user", "root", "--password", "toor").exitCode())
                .isZero();
        SampleUsers.assertSameIn(snapshot, other);
    }

    private static Program.Result save(String endpoints, Path file, String... options) {
        return Program.here(Stream.concat(Stream.of("snapshot", "save", "--command-timeout=60s",
                "--dial-timeout=60s", "--endpoints", endpoints, file.toString()),
                Stream.of(options))
                .toArray(String[]::new));
    }
}
