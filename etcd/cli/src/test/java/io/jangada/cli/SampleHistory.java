// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** The keys, revisions and leases that the tests of backups write before a backup, and read after a restore. */
final class SampleHistory {
    /** All keys begin with it. */
    static final String PREFIX = "history/";

    private static final long SEED = 20;
    private static final int COMPACTED = 60;

    private SampleHistory() {}

    /** Writes puts, deletions, transactions, leases and a compaction. */
    static void write(RealEtcdctl client) {
        SplittableRandom random = new SplittableRandom(SEED);
        List<String> leases = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            leases.add(client.run("lease", "grant", "3600" + i).split(" ", -1)[1]);
        }
        for (int i = 0; i < 12; i++) {
            StringBuilder txn = new StringBuilder("\n");
            for (int j = 0; j < 20; j++) {
                txn.append("put ").append(key(i * 7 % 5, j)).append(' ')
                        .append("v".repeat(1 + random.nextInt(3_000))).append('\n');
            }
            assertThat(client.runWithInput(txn + "\n\n", "txn")).contains("SUCCESS");
            client.run("put", "--lease=" + leases.get(i % 3), PREFIX + "lease/" + i, "x" + i);
            for (int j = 0; j < 4; j++) {
                client.run("put", key(random.nextInt(5), random.nextInt(20)), "w" + j);
            }
            client.run("del", "--prefix", key(random.nextInt(5), 1));
        }
        client.run("compaction", Integer.toString(COMPACTED), "--physical");
        client.run("put", PREFIX + "last", "one");
    }

    private static String key(int folder, int number) {
        return PREFIX + folder + "/" + number;
    }

    /** Everything that {@code client} can read of keys, leases and {@link SampleUsers}. The client must have one endpoint. */
    static List<String> read(RealEtcdctl client) {
        long revision = revision(client);
        List<String> contents = new ArrayList<>(List.of("revision " + revision));
        for (long at = COMPACTED; at <= revision; at += 3) {
            contents.add("revision " + at + ": " + keyValues(client, at));
        }
        contents.add(client.run("endpoint", "hashkv").split(", ", -1)[1]);
        List<String> leases = client.run("lease", "list").lines().skip(1).sorted().toList();
        assertThat(leases).hasSize(3);
        for (String lease : leases) {
            contents.addAll(lease(client, lease));
        }
        contents.add(client.run("user", "list"));
        contents.add(client.run("role", "list"));
        contents.add(client.run("user", "get", "ann", "--detail"));
        contents.add(client.run("role", "get", "reader"));
        client.assertRefused("required revision has been compacted", "get", PREFIX,
                "--rev=" + (COMPACTED - 1));
        return contents;
    }

    static long revision(RealEtcdctl client) {
        String json = client.run("get", "none", "-w", "json");
        return Long.parseLong(json.replaceAll("(?s).*\"revision\":([0-9]+).*", "$1"));
    }

    /** The keys with all their revisions, versions and leases. */
    private static String keyValues(RealEtcdctl client, long revision) {
        String json = client.run("get", "", "--prefix", "--rev=" + revision, "-w", "json");
        return json.substring(json.indexOf("\"kvs\":"));
    }

    /** The lease's ID, its granted time to live and its keys. */
    private static List<String> lease(RealEtcdctl client, String lease) {
        String told = client.run("lease", "timetolive", lease, "--keys")
                .replaceAll("remaining\\([0-9]+s\\)", "").replaceAll("[\\[\\]()]", " ");
        return Arrays.stream(told.split("\\s+", -1)).sorted().toList();
    }
}
