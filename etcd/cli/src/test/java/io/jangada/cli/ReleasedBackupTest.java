// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands verify and restore the continuous backup that {@code verification/release-data} has recorded with each release. */
@Tag("slow")
class ReleasedBackupTest {
    // verification/release-data has these values too.
    private static final String AS_ROOT = "--user=root:password";
    private static final long MIDDLE_REVISION = 30;

    @TempDir
    private Path folder;

    static List<String> releases() throws IOException {
        List<String> names = Release.names();
        return names.subList(names.indexOf("0.5.0"), names.size());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void backupIsIntact(String release) throws IOException {
        assertThat(output("backup", "verify", extract(release)))
                .contains("the backup is intact, and ends at revision "
                        + expected("all").getHeader().getRevision() + ",");
    }

    static List<String> releasesWithRetention() throws IOException {
        return releases().stream().dropWhile(name -> !name.equals("0.6.0")).toList();
    }

    @ParameterizedTest
    @MethodSource("releasesWithRetention")
    void backupKeepsItsRetentionPeriod(String release) throws IOException {
        assertThat(output("backup", "list", extract(release))).containsPattern("keeps: +7d");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void latestStateHasAllKeysLeasesAndUsers(String release) throws Exception {
        try (ServerHere server = restore(release, "--keep-revisions")) {
            assertKeys(server.output(AS_ROOT, "get", "--prefix", "", "-w=json"), "all");
            assertKeys(server.output(AS_ROOT, "get", "--prefix", "", "-w=json",
                    "--rev=" + MIDDLE_REVISION), "middle");
            assertThat(server.output(AS_ROOT, "lease", "list")).startsWith("found 3 leases");
            assertThat(server.output("--user=third:password", "get", "third/leased"))
                    .contains("kept");
            assertThat(server.run("--user=third:password", "get", "first/leased").output())
                    .contains("permission denied");
        }
    }

    /** That revision follows the backup's snapshot, so the restore must replay a part of the segments. */
    @ParameterizedTest
    @MethodSource("releases")
    void earlierStateHasTheKeysOfItsRevision(String release) throws Exception {
        try (ServerHere server = restore(release, "--at=" + MIDDLE_REVISION)) {
            assertKeys(server.output(AS_ROOT, "get", "--prefix", "", "-w=json"), "middle");
        }
    }

    /** A client may have seen the backup's last revision, or one of an earlier restore. */
    @Test
    void eachRestoreBeginsAboveAllEarlierRevisionsAndCompactsThem() throws Exception {
        Path file = folder.resolve("earlier.db");
        output("backup", "restore", extract("0.7.0"), "--to-file=" + file);
        long earlier;
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            earlier = snapshot.status().revision();
        }
        assertThat(earlier).isGreaterThan(expected("all").getHeader().getRevision() + 1_000_000);

        try (ServerHere server = restore("0.7.0", "--at=" + MIDDLE_REVISION)) {
            long revision = response(server.output(AS_ROOT, "get", "none", "-w=json")).getHeader()
                    .getRevision();
            assertThat(revision).isGreaterThan(earlier);
            assertThat(server.run(AS_ROOT, "get", "none", "--rev=" + (revision - 1)).output())
                    .contains("has been compacted");
        }
    }

    @Test
    void membersMayRestoreSeparatelyIfTheyKeepTheRevisions() throws IOException {
        for (String name : List.of("a", "b")) {
            assertThat(output("backup", "restore", extract("0.7.0"), "--name=" + name,
                    "--keep-revisions", "--at=" + MIDDLE_REVISION,
                    "--data-dir=" + folder.resolve(name),
                    "--initial-advertise-peer-urls=http://" + name + ":1",
                    "--initial-cluster=a=http://a:1,b=http://b:1"))
                    .contains(": revision " + MIDDLE_REVISION + ",");
        }
    }

    private ServerHere restore(String release, String flag) throws Exception {
        String dataDir = "--data-dir=" + folder.resolve("restored");
        output("backup", "restore", extract(release), flag, "--name=m1", dataDir);
        return new ServerHere(folder, dataDir);
    }

    /** Extracts the backup and the expected responses, and returns the backup's DEST. */
    private String extract(String release) throws IOException {
        try (ZipFile zip = new ZipFile("../server/src/test/releases/" + release + ".zip")) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!entry.isDirectory() && entry.getName().matches("(backup/|expected-).*")) {
                    Path file = folder.resolve(entry.getName());
                    Files.createDirectories(file.resolveSibling(""));
                    Files.copy(zip.getInputStream(entry), file,
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        return folder.resolve("backup").toString();
    }

    private static String output(String... arguments) {
        Program.Result result = Program.here(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private void assertKeys(String json, String expectedName) throws IOException {
        assertThat(response(json).getKvsList()).isNotEmpty()
                .isEqualTo(expected(expectedName).getKvsList());
    }

    private RangeResponse expected(String name) throws IOException {
        return response(Files.readString(folder.resolve("expected-" + name + ".json")));
    }

    private static RangeResponse response(String json) throws IOException {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        JsonFormat.parser().merge(json, response);
        return response.build();
    }
}
