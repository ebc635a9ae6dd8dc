// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DestinationFullException;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.destination.s3.RecordingHttp.Request;
import io.jangada.backup.destination.s3.RecordingHttp.Response;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that stores with different features get. */
@Tag("slow")
class BucketDestinationTest {
    private static final Response OK = new Response(200, "");
    private static final Destination.Content SMALL = out -> out.write(1);

    @RegisterExtension
    final ScriptedCloud cloud = new ScriptedCloud();
    private final List<String> keys = new ArrayList<>();

    /** A store that "enforces", "ignores" or "rejects" If-None-Match. */
    private Response serve(Request request, String support) {
        if (request.method().equals("GET")) {
            return Response.listing(keys.toArray(String[]::new));
        }
        if (request.has("uploads") || request.has("partNumber")) {
            return new Response(200, "<Result><UploadId>1</UploadId></Result>");
        }
        String key = request.head().encodedPath().replace("/bucket/", "");
        if (request.header("If-None-Match").equals("*")) {
            if (support.equals("rejects")) {
                return Response.error(501, "NotImplemented");
            }
            if (support.equals("enforces") && keys.contains(key)) {
                return Response.error(412, "PreconditionFailed");
            }
        }
        keys.add(key);
        return new Response(200, "<Result/>");
    }

    @ParameterizedTest
    @CsvSource({"enforces, PUT, 0", "ignores, GET PUT, 1", "rejects, GET PUT, 1"})
    void existingFileIsNeverReplaced(String support, String requestsPerWrite, int warningCount)
            throws IOException {
        cloud.store = request -> serve(request, support);
        Destination destination = cloud.open();
        destination.create("a/1", SMALL);
        cloud.storeRequests.clear();
        destination.create("a/2", SMALL);

        assertThat(cloud.storeRequests).map(Request::method)
                .containsExactly(requestsPerWrite.split(" ", 0));
        for (Destination writer : List.of(destination, cloud.open())) {
            assertThatThrownBy(() -> writer.create("a/2", SMALL))
                    .isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThat(keys).containsOnlyOnce("a/2");
        assertThat(cloud.notices).filteredOn(line -> line.contains("conditional writes"))
                .hasSize(warningCount);
    }

    @ParameterizedTest
    @CsvSource({"enforces, true", "ignores, false", "rejects, false"})
    void standbyTestsTheStoreWithoutANewFile(String support, boolean isRefused) throws IOException {
        keys.add("a/1");
        cloud.store = request -> serve(request, support);

        assertThat(cloud.open().refusesToReplace("a/1")).isEqualTo(isRefused);

        assertThat(keys).containsOnly("a/1");
    }

    @Test
    void retryKeepsTheFileThatAnotherCommandWroteMeanwhile() {
        cloud.store = request -> {
            if (request.method().equals("PUT") && request.header("If-None-Match").isEmpty()
                    && keys.isEmpty()) {
                keys.add("a/1");
                return Response.error(500, "InternalError");
            }
            return serve(request, "rejects");
        };

        assertThatThrownBy(() -> cloud.open().create("a/1", SMALL))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(keys).hasSize(1);
    }

    @Test
    void otherUnsupportedHeaderKeepsWritesConditional() throws IOException {
        cloud.store = request -> request.method().equals("GET")
                ? Response.listing()
                : Response.error(501, "NotImplemented");
        Destination destination = cloud.open();
        assertThatThrownBy(() -> destination.create("a/1", SMALL))
                .hasMessageContaining("NotImplemented");
        cloud.store = request -> serve(request, "enforces");

        destination.create("a/1", SMALL);

        assertThat(cloud.storeRequests.getLast().header("If-None-Match")).isEqualTo("*");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, (16 << 20) + 1})
    void onlyTheRequestThatBeginsAnObjectNamesTheKmsKey(int bytes) throws IOException {
        cloud.store = request -> serve(request, "rejects");

        cloud.open(ScriptedCloud.settings("", "", ""), S3Encryption.parse("", "alias/backups"))
                .create("a/1", out -> out.write(new byte[bytes]));

        assertThat(keys).containsExactly("a/1");
        for (Request request : cloud.storeRequests) {
            boolean begins = !request.method().equals("GET") && !request.has("uploadId");
            assertThat(request.header("x-amz-server-side-encryption"))
                    .isEqualTo(begins ? "aws:kms" : "");
            assertThat(request.header("x-amz-server-side-encryption-aws-kms-key-id"))
                    .isEqualTo(begins ? "alias/backups" : "");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', '', auto, store.test", "'', virtual, auto, bucket.store.test",
        "'', '', virtual, bucket.store.test",
        "'', path, virtual, store.test", "https://other.test, '', virtual, other.test"})
    void flagOrProfileChoosesTheAddressingStyle(String endpoint, String flag, String ofProfile,
            String host, @TempDir Path folder) throws IOException {
        ScriptedCloud.useProfiles(folder,
                "[default]\ns3 =\n  addressing_style = " + ofProfile + "\n");

        cloud.open(ScriptedCloud.settings(endpoint, "", flag), S3Encryption.BUCKET_DEFAULT)
                .folders();

        assertThat(cloud.storeRequests.getFirst().head().host()).isEqualTo(host);
    }

    @Test
    void oneRequestDeletesAThousandFiles() throws IOException {
        cloud.store = _ -> new Response(200, "<DeleteResult/>");

        cloud.open().deleteAll(IntStream.range(0, 1001).mapToObj(number -> "a/" + number).toList());

        assertThat(cloud.storeRequests)
                .noneMatch(request -> request.header("Content-MD5").isEmpty())
                .map(request -> request.body().split("<Key>", -1).length - 1)
                .containsExactly(1000, 1);
    }

    @ParameterizedTest
    @CsvSource({"501, <Error><Code>NotImplemented</Code></Error>, a/1 a/2",
        "400, <Error><Code>InvalidRequest</Code></Error>, a/1 a/2",
        "200, <DeleteResult><Error><Key>a/2</Key></Error></DeleteResult>, a/2",
        "200, <DeleteResult><Error><Key>unrelated</Key></Error></DeleteResult>, a/1 a/2"})
    void filesThatABatchLeavesAreDeletedSingly(int status, String body, String singly)
            throws IOException {
        cloud.store = request -> request.has("delete") ? new Response(status, body) : OK;

        cloud.open().deleteAll(List.of("a/1", "a/2"));

        assertThat(cloud.storeRequests).filteredOn(request -> request.method().equals("DELETE"))
                .map(request -> request.head().encodedPath().replace("/bucket/", ""))
                .containsExactly(singly.split(" ", 0));
    }

    @Test
    void refusedDeletionStopsAtTheFirstFile() {
        cloud.store = _ -> Response.error(403, "AccessDenied");

        assertThatThrownBy(() -> cloud.open().deleteAll(List.of("a/1", "a/2")))
                .isInstanceOf(AccessDeniedException.class);
        assertThat(cloud.storeRequests).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidObjectState, archived", "403, AccessDenied, denied",
        "400, KMS.DisabledException, denied",
        "403, InvalidAccessKeyId, other", "400, KMS.ThrottlingException, other"})
    void onlyALastingRefusalOfOneFileMakesItUnreadable(int status, String code, String kind) {
        cloud.store = _ -> Response.error(status, code);

        assertThatThrownBy(() -> cloud.open().read("a/1")).hasMessageContaining(code)
                .extracting(failure -> switch (failure) {
                    case UnreadableFileException file -> file.isArchived() ? "archived" : "denied";
                    default -> "other";
                }).isEqualTo(kind);
    }

    @Test
    void downloadResumesEvenIfTheStoreIgnoresTheRange() throws IOException {
        cloud.store = _ -> new Response(200, "abcde");

        assertThat(cloud.open().read("a/1", 2)).hasContent("cde");
        assertThat(cloud.storeRequests.getFirst().header("Range")).isEqualTo("bytes=2-");
    }

    @ParameterizedTest
    @CsvSource({"a/1 a/2, 2, false", "a/4 a/1, 3, true", "a/, 1, true"})
    void pageEndsOnlyWhereTheCallerCanContinue(String firstKeys, int count, boolean isLast)
            throws IOException {
        String first = Response.listing(firstKeys.split(" ", 0)).body()
                .replace("false</IsTruncated>",
                        "true</IsTruncated><NextContinuationToken>t</NextContinuationToken>");
        cloud.store = request -> request.has("continuation-token")
                ? Response.listing("a/3")
                : new Response(200, first);

        Destination.Page page = cloud.open().page("a", "");

        assertThat(page.sizes()).hasSize(count);
        assertThat(page.isLast()).isEqualTo(isLast);
        assertThat(cloud.storeRequests).hasSize(isLast ? 3 : 1);
    }

    @ParameterizedTest
    @CsvSource({"403, QuotaExceeded", "400, XMinioAdminBucketQuotaExceeded",
        "507, XMinioStorageFull"})
    void fullBucketIsNotALackOfPermission(int status, String code) {
        cloud.store = request -> request.method().equals("GET")
                ? Response.listing()
                : Response.error(status, code);

        assertThatThrownBy(() -> cloud.open().create("a/1", SMALL))
                .isInstanceOf(DestinationFullException.class).hasMessageContaining(code);
    }

    @Test
    void errorHidesAQuotedSessionToken() {
        cloud.store = _ -> new Response(400,
                "<Error><Code>InvalidToken</Code><Message>bad: " + "Ab+/".repeat(100)
                        + "</Message></Error>");

        assertThatThrownBy(cloud.open()::folders).hasMessageEndingWith("InvalidToken: bad: ***");
    }
}
