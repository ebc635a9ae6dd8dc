// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DestinationContract;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups in a real S3 server, which all tests share. */
@Tag("thorough")
@Tag("backups")
@ExtendWith(TestAws.class)
class BucketDestinationIT extends DestinationContract {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private static Path serverFolder;
    private static @Nullable SeaweedFs server;

    private final String prefix = "site a+b/" + UUID.randomUUID();
    private final String url = "s3://" + SeaweedFs.BUCKET + "/" + prefix;

    private static SeaweedFs server() {
        assumeTrue(Program.isInstalled("weed"), "needs weed, the program of SeaweedFS");
        try {
            if (server == null) {
                server = new SeaweedFs(serverFolder);
            }
            return server;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    protected Destination open() {
        return TestAws.open(url, server().url(), Map.of());
    }

    @Override
    protected int largeBytes() {
        return (16 << 20) + 1;
    }

    @Override
    protected long unfinishedCount() {
        return server().unfinishedCount(prefix);
    }

    @Test
    void lockedBucketHidesDeletedFilesAndKeepsTheirVersions() throws IOException {
        server().createLockedBucket("locked");
        try (Destination destination = TestAws.open("s3://locked", server().url(), Map.of())) {
            destination.create("a/1", out -> out.write(1));
            destination.create("a/2", out -> out.write(2));

            destination.deleteAll(List.of("a/1"));

            assertThat(destination.files("a", "")).containsOnlyKeys("2");
            assertThat(server().versionCount("locked")).isEqualTo(2);
        }
    }

    @Test
    void rangeMayBeginAnywhereUpToTheEnd() throws IOException {
        try (Destination destination = open()) {
            destination.create("a/1", out -> out.write("abc".getBytes(UTF_8)));
            for (int offset = 0; offset <= 3; offset++) {
                assertThat(destination.read("a/1", offset)).hasContent("abc".substring(offset));
            }
        }
    }

    @Test
    void missingBucketIsNotAMissingFile() {
        try (Destination typo = TestAws.open("s3://bakcups", server().url(), Map.of())) {
            assertThatThrownBy(typo::folders).hasMessageStartingWith(
                    "s3:ListBucket failed in the bucket bakcups: NoSuchBucket");
            assertThatThrownBy(() -> typo.read("a/1")).isExactlyInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"aws.accessKeyId, typo, InvalidAccessKeyId",
        "aws.secretAccessKey, typo, SignatureDoesNotMatch",
        "aws.accessKeyId, " + SeaweedFs.READER + ", AccessDenied"})
    void wrongKeyIsDenied(String property, String value, String code) {
        System.setProperty(property, value);
        try (Destination destination = open()) {
            assertThatThrownBy(() -> destination.create("a/1", out -> out.write(1)))
                    .isInstanceOf(AccessDeniedException.class)
                    .extracting(FileErrors::message).asString()
                    .startsWith("s3:PutObject failed in the bucket backups: " + code)
                    .hasLineCount(1).doesNotContain("typo", TestAws.SECRET, "Request ID");
        }
    }

    @Test
    void serverNeedsATrustedCertificateForItsName() throws IOException {
        Map<String, String> ca = Map.of("AWS_CA_BUNDLE", server().caFile().toString());
        try (Destination trusting = TestAws.open(url, server().tlsUrl(), ca);
                Destination withoutCa = TestAws.open(url, server().tlsUrl(), Map.of());
                Destination otherName = TestAws.open(url,
                        server().tlsUrl().replace("127.0.0.1", "localhost"), ca)) {
            assertThat(trusting.folders()).isEmpty();
            assertThatThrownBy(withoutCa::folders).hasMessageContaining("unknown CA");
            assertThatThrownBy(otherName::folders).hasMessageContaining("localhost");
        }
    }

    @Test
    void programBacksUpListsVerifiesAndRestores(@TempDir Path folder) throws Exception {
        List<String> backup = List.of(Program.path(), "backup");
        String ca = "--s3-cacert=" + server().caFile();
        try (LoggedProcess program = TestAws.process(folder.resolve("log"), server().tlsUrl())) {
            try (ServerHere source = new ServerHere(folder.resolve("source"))) {
                source.output("put", "key1", "in the snapshot");
                program.start(backup,
                        List.of("run", url, ca, "--endpoints=" + source.endpoint(),
                                "--dial-timeout=60s",
                                "--command-timeout=60s"))
                        .says("saved a snapshot");
                source.output("put", "key2", "in a segment");
                awaitRevision(3);
                program.stop();
            }
            assertThat(program.start(backup, List.of("list", url, ca)).exits(0))
                    .containsPattern("chain \\d+001 of");
            assertThat(program.start(backup,
                    List.of("verify", url, "--s3-endpoint=" + server().url(),
                            "--s3-region=eu-west-1"))
                    .exits(0))
                    .contains("intact, and ends at revision 3");
            assertThat(program
                    .start(backup,
                            List.of("restore", url, ca, "--data-dir=" + folder.resolve("restored")))
                    .exits(0))
                    .contains("reached revision 3");
        }
        try (ServerHere restored = new ServerHere(folder.resolve("restored"))) {
            assertThat(restored.output("get", "key", "--prefix"))
                    .isEqualTo("key1\nin the snapshot\nkey2\nin a segment\n");
        }
    }

    private void awaitRevision(long revision) {
        try (Destination destination = open()) {
            ChainFiles files = new ChainFiles(destination, new Progress(_ -> {}));
            Polling.until(() -> "revision " + revision + " in " + url, Polling.PATIENCE, () -> {
                try {
                    return files.chains().getFirst().last().orElseThrow().header()
                            .getRevision() == revision;
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        }
    }
}
