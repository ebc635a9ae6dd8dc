// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backups that were made while authentication was enabled. After the restore it is enabled again, with the same users, passwords and
 * roles.
 */
@Tag("thorough")
@Timeout(300)
class AuthBackupIT {
    private static final String ROOT = "root:toor";
    private static final String ANN = "ann:changed";
    private static final String BOB = "bob:secret";
    /** Keeps hashing cheap, because each request with a password checks it. */
    private static final String CHEAP = "--bcrypt-cost=4";
    private static final int SHA_256_BYTES = 32;

    @BeforeAll
    static void requireEtcd() {
        assumeTrue(EtcdProcess.isInstalled(),
                "needs etcd (Debian: etcd-server and etcd-client)");
    }

    @Test
    void etcdRestoresUsersAndRolesOfJangada(@TempDir Path folder) throws Exception {
        Path snapshot = folder.resolve("snapshot");
        try (Cluster cluster = new Cluster(1, folder.resolve("jangada"), CHEAP)) {
            fill(cluster.start().endpoints());
            run(cluster.endpoints(), ROOT, "snapshot", "save", snapshot.toString());
            try (EtcdProcess etcd = EtcdProcess.restored(snapshot, folder)) {
                assertSame(snapshot, etcd.endpoint(), folder);
                assertGuarded(etcd.endpoint());
                assertGoesOn(etcd.endpoint());
            }
        }
    }

    @Test
    void threeMembersRestoreUsersAndRolesOfEtcd(@TempDir Path folder) throws Exception {
        Path snapshot = folder.resolve("snapshot");
        try (EtcdProcess etcd = EtcdProcess.start(folder, CHEAP);
                Cluster cluster = new Cluster(3, folder.resolve("jangada"), Cluster.STEADY,
                        CHEAP)) {
            fill(etcd.endpoint());
            run(etcd.endpoint(), ROOT, "snapshot", "save", snapshot.toString());
            for (MemberProcess member : cluster.members()) {
                Program.Result restored = member.restore(snapshot);
                assertThat(restored.exitCode()).as(restored.output()).isZero();
                member.start();
            }
            for (MemberProcess member : cluster.members()) {
                Cluster.await("a member that lets root in", 120,
                        () -> lets(ROOT, member.clientEndpoint()));
                assertSame(snapshot, member.clientEndpoint(), folder);
                assertGuarded(member.clientEndpoint());
            }
            assertGoesOn(cluster.members().getFirst().clientEndpoint());
        }
    }

    @Test
    void onlyRootMaySaveASnapshot(@TempDir Path folder) throws Exception {
        Path snapshot = folder.resolve("snapshot");
        try (Cluster cluster = new Cluster(1, folder.resolve("jangada"), CHEAP)) {
            fill(cluster.start().endpoints());
            assertThat(save(cluster, snapshot).output()).contains("user name is empty");
            assertThat(save(cluster, snapshot, "--user", ANN).output())
                    .contains("permission denied");
            assertThat(save(cluster, snapshot, "--user", "root:wrong").output())
                    .contains("authentication failed, invalid user ID or password");
            assertThat(snapshot).doesNotExist();
            assertThat(save(cluster, snapshot, "--user", ROOT).output())
                    .startsWith("Snapshot saved at " + snapshot + "\n");
            Path other = folder.resolve("other");
            assertThat(save(cluster, other, "--user", "root", "--password", "toor").exitCode())
                    .isZero();
            assertThat(users(other)).isEqualTo(users(snapshot)).hasSize(10);
        }
    }

    private static Program.Result save(Cluster cluster, Path file, String... options)
            throws Exception {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "save",
                "--command-timeout=60s", "--endpoints",
                cluster.endpoints(), file.toString()));
        arguments.addAll(List.of(options));
        return Program.here(arguments.toArray(new String[0]));
    }

    /** Writes keys, users and roles, and changes them before and after authentication is enabled. */
    private static void fill(String endpoints) throws Exception {
        for (String key : List.of("k1", "k2", "w", "x", "y", "z")) {
            run(endpoints, "", "put", key, "of " + key);
        }
        for (String role : List.of("reader", "writer", "all", "idle", "gone")) {
            run(endpoints, "", "role", "add", role);
        }
        grant(endpoints, "reader", "read", "k", "--prefix");
        grant(endpoints, "writer", "readwrite", "w");
        grant(endpoints, "writer", "write", "x", "z");
        grant(endpoints, "all", "readwrite", "", "--from-key");
        run(endpoints, "", "user", "add", "ann:secret");
        run(endpoints, "", "user", "grant-role", "ann", "reader");
        run(endpoints, "", "user", "add", BOB);
        run(endpoints, "", "user", "add", ROOT);
        run(endpoints, "", "user", "grant-role", "root", "root");
        run(endpoints, "", "auth", "enable");
        run(endpoints, ROOT, "user", "grant-role", "bob", "writer");
        run(endpoints, ROOT, "user", "grant-role", "bob", "gone");
        run(endpoints, ROOT, "role", "delete", "gone");
        run(endpoints, ROOT, "user", "add", "left:secret");
        run(endpoints, ROOT, "user", "delete", "left");
        run(endpoints, ROOT, "user", "add", "card", "--no-password");
        assertThat(Program.etcdctlWithInput(endpoints, "changed\n", "user", "passwd", "ann",
                "--interactive=false", "--user", ROOT).exitCode()).isZero();
    }

    private static void grant(String endpoints, String... permission) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("role", "grant-permission"));
        arguments.addAll(List.of(permission));
        run(endpoints, "", arguments.toArray(new String[0]));
    }

    /** Compares the rows about users, roles and their revision with those of {@code snapshot}, byte by byte. */
    private static void assertSame(Path snapshot, String endpoint, Path folder) throws Exception {
        Path again = folder.resolve("again-" + endpoint.replace(':', '-'));
        run(endpoint, ROOT, "snapshot", "save", again.toString());
        assertThat(users(again)).isEqualTo(users(snapshot)).hasSize(10);
    }

    /** Checks that each user may do exactly what its roles permit. */
    private static void assertGuarded(String endpoint) throws Exception {
        assertThat(run(endpoint, ANN, "get", "k1")).isEqualTo("k1\nof k1\n");
        assertThat(run(endpoint, ANN, "get", "k", "--prefix", "--keys-only"))
                .isEqualTo("k1\n\nk2\n\n");
        refused("permission denied", endpoint, ANN, "put", "k1", "v");
        refused("permission denied", endpoint, ANN, "get", "w");
        refused("permission denied", endpoint, ANN, "get", "", "--prefix");
        refused("permission denied", endpoint, ANN, "user", "list");
        refused("authentication failed", endpoint, "ann:secret", "get", "k1");
        assertThat(run(endpoint, BOB, "put", "w", "of w")).isEqualTo("OK\n");
        assertThat(run(endpoint, BOB, "put", "y", "of y")).isEqualTo("OK\n");
        assertThat(run(endpoint, BOB, "get", "w")).isEqualTo("w\nof w\n");
        refused("permission denied", endpoint, BOB, "get", "y");
        refused("permission denied", endpoint, BOB, "put", "z", "v");
        refused("authentication failed", endpoint, "card:x", "get", "k1");
        refused("authentication failed", endpoint, "left:secret", "get", "k1");
        refused("user name is empty", endpoint, "", "get", "k1");
        refused("user name is empty", endpoint, "", "put", "k1", "v");
        refused("user name is empty", endpoint, "", "user", "list");
        assertThat(run(endpoint, ROOT, "get", "", "--prefix", "--keys-only").lines())
                .containsExactly("k1", "", "k2", "", "w", "", "x", "", "y", "", "z", "");
    }

    /** Checks that users can still be changed, and that authentication can be disabled and enabled. */
    private static void assertGoesOn(String endpoint) throws Exception {
        run(endpoint, ROOT, "user", "grant-role", "ann", "all");
        assertThat(run(endpoint, ANN, "put", "z", "by ann")).isEqualTo("OK\n");
        run(endpoint, ROOT, "user", "revoke-role", "ann", "all");
        refused("permission denied", endpoint, ANN, "put", "z", "v");
        run(endpoint, ROOT, "auth", "disable");
        assertThat(run(endpoint, "", "get", "z")).isEqualTo("z\nby ann\n");
        run(endpoint, "", "auth", "enable");
        refused("user name is empty", endpoint, "", "get", "z");
    }

    /** All rows about users in {@code snapshot}, as text: bucket, name and content. */
    private static Map<String, String> users(Path snapshot) throws IOException {
        Set<String> buckets = Set.of("auth", "authUsers", "authRoles");
        Map<String, String> rows = new TreeMap<>();
        try (FileChannel file = FileChannel.open(snapshot)) {
            BoltReader.open(file, file.size() - SHA_256_BYTES).read(new BoltVisitor() {
                private String current = "";

                @Override
                public void bucket(String name) {
                    current = name;
                }

                @Override
                public void row(ByteBuffer key, ByteBuffer value) {
                    if (buckets.contains(current)) {
                        rows.put(current + " " + StandardCharsets.UTF_8.decode(key), hex(value));
                    }
                }
            });
        }
        return rows;
    }

    private static String hex(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return HexFormat.of().formatHex(copy);
    }

    private static boolean lets(String user, String endpoint) {
        return call(endpoint, user, "get", "k1").exitCode() == 0;
    }

    private static void refused(String why, String endpoint, String user, String... arguments)
            throws Exception {
        Program.Result result = call(endpoint, user, arguments);
        assertThat(result.output()).as("%s: %s", user, List.of(arguments)).contains(why);
        assertThat(result.exitCode()).isNotZero();
    }

    private static String run(String endpoint, String user, String... arguments)
            throws Exception {
        Program.Result result = call(endpoint, user, arguments);
        assertThat(result.exitCode()).as("%s: %s: %s", user, List.of(arguments), result.output())
                .isZero();
        return result.output();
    }

    private static Program.Result call(String endpoint, String user, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!user.isEmpty()) {
            all.addAll(List.of("--user", user));
        }
        return Program.etcdctl(endpoint, all.toArray(new String[0]));
    }
}
