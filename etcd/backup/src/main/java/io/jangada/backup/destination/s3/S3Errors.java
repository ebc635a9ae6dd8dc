// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import io.jangada.backup.destination.DestinationFullException;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.TerminalText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertPathBuilderException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;

/** Turns the SDK's failures into those of a destination. A message has no request ID, so a lasting failure is reported once. */
final class S3Errors {
    static final String READ = "s3:GetObject";
    static final String NOT_S3 = "the server did not send a valid S3 response (check --s3-endpoint)";

    private static final int HTTP_INSUFFICIENT_STORAGE = 507;
    /** Other KMS errors, such as throttling, are transient. */
    private static final Pattern UNUSABLE_KEY = Pattern
            .compile("KMS\\.(Disabled|NotFound|KMSInvalidState|AccessDenied)Exception");
    /** Ceph and Backblaze refuse with 403 if a bucket is full. Backblaze says so only in the text. */
    private static final Pattern FULL = Pattern.compile("(?i)Quota ?Exceeded|storage cap exceeded");

    /** Session tokens and JWTs are longer than any word or name that a store's message needs. */
    private static final Pattern TOKEN = Pattern.compile("[-\\w+/=.]{200,}");

    private S3Errors() {}

    /**
     * Runs {@code request}.
     *
     * @param action the permission that it needs
     */
    static <A> A call(String action, S3Address address, Supplier<A> request) throws IOException {
        String failure = action + " failed in the bucket " + address.bucket() + ": ";
        try {
            return request.get();
        } catch (AwsServiceException refused) {
            throw refusal(action, refused, failure + reason(refused));
        } catch (SdkException | UncheckedIOException | IllegalArgumentException
                | IllegalStateException failed) {
            throw new IOException(failure + reason(failed), failed);
        }
    }

    /** The same for a request without a result. */
    static void run(String action, S3Address address, Runnable request) throws IOException {
        call(action, address, () -> {
            request.run();
            return true;
        });
    }

    /** The store's error code, or an empty text. */
    static String code(AwsServiceException refused) {
        return Strings.nullToEmpty(refused.awsErrorDetails().errorCode());
    }

    /* These exceptions name no file, or FileErrors would look for it on the disk. A missing bucket and a proxy also answer 404. */
    private static IOException refusal(String action, AwsServiceException refused, String message) {
        String code = code(refused);
        if (code.equals("NoSuchKey")) {
            return new NoSuchFileException(null, null, message);
        }
        if (code.equals("InvalidObjectState")) {
            return UnreadableFileException.archived(message);
        }
        if (action.equals(READ)
                && (code.equals("AccessDenied") || UNUSABLE_KEY.matcher(code).matches())) {
            return UnreadableFileException.denied(message);
        }
        if (refused.statusCode() == HTTP_INSUFFICIENT_STORAGE
                || FULL.matcher(reason(refused)).find()) {
            return new DestinationFullException(message, refused);
        }
        return switch (refused.statusCode()) {
            case HttpURLConnection.HTTP_PRECON_FAILED ->
                new FileAlreadyExistsException(null, null, message);
            case HttpURLConnection.HTTP_FORBIDDEN -> new AccessDeniedException(null, null, message);
            default -> new IOException(message, refused);
        };
    }

    static String reason(Exception failure) {
        if (failure instanceof AwsServiceException refused) {
            return answer(refused.statusCode(), refused.awsErrorDetails());
        }
        Throwable cause = Throwables.getRootCause(failure);
        if (failure instanceof ApiCallAttemptTimeoutException
                || cause instanceof SocketTimeoutException) {
            return "the connection has stalled";
        }
        String text = switch (cause) {
            case UnknownHostException unknown -> "cannot resolve " + unknown.getMessage();
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case CertPathBuilderException _ ->
                "the server's certificate is signed by an unknown CA (see --s3-cacert and AWS_CA_BUNDLE)";
            case XMLStreamException _ -> NOT_S3;
            default -> FileErrors.message(cause);
        };
        return TerminalText
                .line(text.replaceFirst("(?s)( \\(SDK Attempt Count|: ProfileFile\\().*", ""));
    }

    private static String answer(int status, AwsErrorDetails details) {
        Optional<String> region = Optional.ofNullable(details.sdkHttpResponse())
                .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"));
        // AWS sends this header with other errors too.
        if (region.isPresent() && (status / 100 == 3
                || "IllegalLocationConstraintException".equals(details.errorCode())
                || "AuthorizationHeaderMalformed".equals(details.errorCode()))) {
            return TerminalText
                    .line("the bucket is in a different region; use --s3-region " + region.get());
        }
        if (details.errorCode() == null) {
            return "the server returned HTTP " + status;
        }
        return TerminalText.line(details.errorCode()
                + (details.errorMessage() == null
                        ? ""
                        : ": " + TOKEN.matcher(details.errorMessage()).replaceAll("***")));
    }
}
