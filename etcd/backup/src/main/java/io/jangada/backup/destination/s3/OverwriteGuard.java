// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import java.net.HttpURLConnection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Keeps a write from replacing an object. {@code If-None-Match} does that atomically, but some stores reject the header, and others ignore
 * it. Until the store has proved that it enforces the header, the guard also looks for the object before each attempt. Two writers can
 * then collide only if both look before either write arrives. Thread-safe: its state is atomic.
 *
 * <p>On a store that does not enforce the header, a command therefore exits as soon as it sees another one write.
 */
final class OverwriteGuard {
    private static final ExecutionAttribute<Runnable> LOOKUP = new ExecutionAttribute<>(
            "JangadaLookup");

    private final S3Listing listing;
    private final Consumer<String> notices;
    private final AtomicReference<Support> ofPuts = new AtomicReference<>(Support.UNTESTED);
    /** A store may treat multipart uploads differently. They are rare, so they are never tested. */
    private final AtomicReference<Support> ofCompletions = new AtomicReference<>(Support.UNPROVEN);
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** What the store does with the header. */
    private enum Support {
        UNTESTED, UNPROVEN, ENFORCED, REJECTED
    }

    /** Sends the request that makes an object appear. */
    interface Write {
        void send(AwsRequestOverrideConfiguration.Builder options);
    }

    /** Repeats the lookup for the SDK's retries. After a stalled attempt, another command may have taken over. */
    static final class BeforeEachAttempt implements ExecutionInterceptor {
        @Override
        public void beforeTransmission(Context.BeforeTransmission ignored,
                ExecutionAttributes attributes) {
            attributes.getOptionalAttribute(LOOKUP).ifPresent(Runnable::run);
        }
    }

    OverwriteGuard(S3Listing listing, Consumer<String> notices) {
        this.listing = listing;
        this.notices = notices;
    }

    /** Sends a PutObject. If the key is taken, it throws the SDK's exception with status 412. */
    void put(String key, Write write) {
        send(key, write, ofPuts);
        if (ofPuts.compareAndSet(Support.UNTESTED, Support.UNPROVEN)) {
            testByRepeating(write);
        }
    }

    /** The same for a CompleteMultipartUpload. */
    void complete(String key, Write write) {
        send(key, write, ofCompletions);
    }

    /** Whether the store enforces the header. {@code repeated} puts an existing object with the same bytes. */
    boolean isEnforced(Write repeated) {
        try {
            repeated.send(conditional());
            return false;
        } catch (S3Exception refused) {
            if (refused.statusCode() != HttpURLConnection.HTTP_PRECON_FAILED
                    && !isNotImplemented(refused)) {
                throw refused;
            }
            return !isNotImplemented(refused);
        }
    }

    private static boolean isNotImplemented(S3Exception refused) {
        return refused.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED
                || S3Errors.code(refused).equals("NotImplemented");
    }

    private void send(String key, Write write, AtomicReference<Support> support) {
        if (support.get() != Support.REJECTED) {
            try {
                write.send(support.get() == Support.ENFORCED
                        ? conditional()
                        : conditional().putExecutionAttribute(LOOKUP,
                                () -> requireAbsentIfPermitted(key)));
                return;
            } catch (S3Exception refused) {
                if (!isNotImplemented(refused)) {
                    throw refused;
                }
            }
        }
        write.send(AwsRequestOverrideConfiguration.builder().putExecutionAttribute(LOOKUP,
                () -> requireAbsent(key)));
        // Only this success shows that the store objected to If-None-Match, and not to another header.
        support.set(Support.REJECTED);
        warn("rejects");
    }

    /* The same bytes go to the same key, so the test leaves no file behind. */
    private void testByRepeating(Write write) {
        try {
            write.send(conditional());
            warn("ignores");
        } catch (SdkException failed) {
            if (failed instanceof S3Exception refused
                    && refused.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED) {
                ofPuts.set(Support.ENFORCED);
            }
        }
    }

    private static AwsRequestOverrideConfiguration.Builder conditional() {
        return AwsRequestOverrideConfiguration.builder().putHeader("If-None-Match", "*");
    }

    /* A policy may permit listings of whole folders only. The header still protects the write. */
    private void requireAbsentIfPermitted(String key) {
        try {
            requireAbsent(key);
        } catch (S3Exception refused) {
            if (refused.statusCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw refused;
            }
        }
    }

    private void requireAbsent(String key) {
        if (listing.contains(key)) {
            throw S3Exception.builder().statusCode(HttpURLConnection.HTTP_PRECON_FAILED)
                    .awsErrorDetails(AwsErrorDetails.builder().errorCode("PreconditionFailed")
                            .errorMessage(key + " exists")
                            .build())
                    .build();
        }
    }

    private void warn(String verb) {
        if (!hasWarned.getAndSet(true)) {
            notices.accept("the store " + verb
                    + " conditional writes (If-None-Match), so two processes could overwrite each other's files in"
                    + " S3; run only one \"backup run\" on "
                    + listing.address());
        }
    }
}
