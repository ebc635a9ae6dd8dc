// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The users and roles that the tests of backups create before a backup, and check after a restore. Each method takes a client that does not
 * log in.
 */
final class SampleUsers {
    static final String ROOT = "root:toor";
    /** Ann has this password after {@link #enableAndChange}. */
    static final String ANN = "ann:changed";
    /** A flag that keeps hashing cheap, because each command with a password checks it. */
    static final String CHEAP = "--bcrypt-cost=4";

    private static final String FIRST_ANN = "ann:secret";
    private static final String BOB = "bob:secret";
    private static final int SHA_256_BYTES = 32;

    private SampleUsers() {}

    /** Adds users, roles, and the keys that the roles name. Authentication stays off. */
    static void add(RealEtcdctl client) {
        for (String key : List.of("k1", "k2", "w", "x", "y", "z")) {
            client.run("put", key, "of " + key);
        }
        for (String role : List.of("reader", "writer", "all", "idle", "gone")) {
            client.run("role", "add", role);
        }
        client.run("role", "grant-permission", "reader", "read", "k", "--prefix");
        client.run("role", "grant-permission", "writer", "readwrite", "w");
        client.run("role", "grant-permission", "writer", "write", "x", "z");
        client.run("role", "grant-permission", "all", "readwrite", "", "--from-key");
        client.run("user", "add", FIRST_ANN);
        client.run("user", "grant-role", "ann", "reader");
        client.run("user", "add", BOB);
        client.run("user", "add", ROOT);
        client.run("user", "grant-role", "root", "root");
    }

    /** Checks a restore of what {@link #add} leaves: enables authentication, tries the passwords, and disables it. */
    static void assertPasswordsCountOnceEnabled(RealEtcdctl client) {
        client.run("auth", "enable");
        client.assertRefused("user name is empty", "put", "k", "v");
        client.as(FIRST_ANN).assertRefused("permission denied", "put", "k", "v");
        assertThat(client.as(FIRST_ANN).run("get", "k", "--prefix")).contains("of k1");
        client.as("ann:wrong").assertRefused("authentication failed", "get", "k");
        client.as(ROOT).run("auth", "disable");
    }

    /** Enables authentication, and then changes users and roles. */
    static void enableAndChange(RealEtcdctl client) {
        client.run("auth", "enable");
        RealEtcdctl root = client.as(ROOT);
        root.run("user", "grant-role", "bob", "writer");
        root.run("user", "grant-role", "bob", "gone");
        root.run("role", "delete", "gone");
        root.run("user", "add", "left:secret");
        root.run("user", "delete", "left");
        root.run("user", "add", "card", "--no-password");
        root.runWithInput("changed\n", "user", "passwd", "ann", "--interactive=false");
    }

    /** Saves a new snapshot into {@code folder}, and compares its users with those of {@code snapshot}. */
    static void assertSameAs(Path snapshot, RealEtcdctl client, Path folder) throws IOException {
        Path again = Files.createTempDirectory(folder, "again").resolve("snapshot");
        client.as(ROOT).run("snapshot", "save", again.toString());
        assertSameIn(snapshot, again);
    }

    /** Compares the rows about users, roles and their revision, byte by byte. */
    static void assertSameIn(Path snapshot, Path other) throws IOException {
        assertThat(rows(other)).isEqualTo(rows(snapshot)).hasSize(10);
    }

    /** Checks that each user may do exactly what its roles permit after {@link #enableAndChange}. */
    static void assertGuarded(RealEtcdctl client) {
        RealEtcdctl ann = client.as(ANN);
        assertThat(ann.run("get", "k1")).isEqualTo("k1\nof k1\n");
        assertThat(ann.run("get", "k", "--prefix", "--keys-only")).isEqualTo("k1\n\nk2\n\n");
        ann.assertRefused("permission denied", "put", "k1", "v");
        ann.assertRefused("permission denied", "get", "w");
        ann.assertRefused("permission denied", "get", "", "--prefix");
        ann.assertRefused("permission denied", "user", "list");
        RealEtcdctl bob = client.as(BOB);
        assertThat(bob.run("put", "w", "of w")).isEqualTo("OK\n");
        assertThat(bob.run("put", "y", "of y")).isEqualTo("OK\n");
        assertThat(bob.run("get", "w")).isEqualTo("w\nof w\n");
        bob.assertRefused("permission denied", "get", "y");
        bob.assertRefused("permission denied", "put", "z", "v");
        for (String stranger : List.of(FIRST_ANN, "card:x", "left:secret")) {
            client.as(stranger).assertRefused("authentication failed", "get", "k1");
        }
        client.assertRefused("user name is empty", "get", "k1");
        client.assertRefused("user name is empty", "put", "k1", "v");
        client.assertRefused("user name is empty", "user", "list");
        assertThat(client.as(ROOT).run("get", "", "--prefix", "--keys-only").lines())
                .filteredOn(line -> !line.isEmpty() && !line.startsWith(SampleHistory.PREFIX))
                .containsExactly("k1", "k2", "w", "x", "y", "z");
    }

    /** Checks that users can still be changed, and that authentication can be disabled and enabled. */
    static void assertChangeable(RealEtcdctl client) {
        RealEtcdctl root = client.as(ROOT);
        root.run("user", "grant-role", "ann", "all");
        assertThat(client.as(ANN).run("put", "z", "by ann")).isEqualTo("OK\n");
        root.run("user", "revoke-role", "ann", "all");
        client.as(ANN).assertRefused("permission denied", "put", "z", "v");
        root.run("auth", "disable");
        assertThat(client.run("get", "z")).isEqualTo("z\nby ann\n");
        client.run("auth", "enable");
        client.assertRefused("user name is empty", "get", "z");
    }

    /** All rows about users in {@code snapshot}, as text: bucket, name and content. */
    private static Map<String, String> rows(Path snapshot) throws IOException {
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
}
