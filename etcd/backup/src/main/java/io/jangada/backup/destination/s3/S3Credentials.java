// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Gets credentials from one source, and renews them when the store rejects them. Thread-safe: the current session is replaced atomically.
 *
 * <p>The SDK's providers renew credentials before they expire. If that fails, a provider hides the failure and keeps returning the old
 * ones. So a rejection replaces the whole provider: the new one either gets credentials, or throws the source's failure.
 */
final class S3Credentials implements AwsCredentialsProvider, ExecutionInterceptor, AutoCloseable {
    private static final Set<String> REJECTIONS = Set.of("InvalidAccessKeyId", "InvalidToken",
            "TokenRefreshRequired");

    private final CredentialSource source;
    private final AtomicReference<@Nullable Session> current = new AtomicReference<>();

    /** A provider, and the credentials that it returned last. */
    private record Session(AwsCredentialsProvider provider, AwsCredentials last) {}

    S3Credentials(CredentialSource source) {
        this.source = source;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            Session session = current.get();
            if (session == null) {
                return beginSession();
            }
            AwsCredentials credentials = session.provider().resolveCredentials();
            if (!credentials.equals(session.last())) {
                current.compareAndSet(session, new Session(session.provider(), credentials));
            }
            return credentials;
        } catch (RuntimeException failed) {
            throw source.failure(failed);
        }
    }

    /* Threads may race here. With a lock, they would sit through the timeouts of a stalled source one after another. */
    private AwsCredentials beginSession() {
        AwsCredentialsProvider provider = source.providers().get();
        boolean isKept = false;
        try {
            AwsCredentials credentials = provider.resolveCredentials();
            isKept = current.compareAndSet(null, new Session(provider, credentials));
            return credentials;
        } finally {
            if (!isKept) {
                release(provider);
            }
        }
    }

    /** The SDK calls this after ExpiredToken, and then retries. */
    @Override
    public CompletableFuture<Void> invalidate(AwsCredentialsIdentity rejected) {
        endSessionIf(last -> last.accessKeyId().equals(rejected.accessKeyId()));
        return CompletableFuture.completedFuture(null);
    }

    /** Other stores have other codes for expired credentials. */
    @Override
    public void onExecutionFailure(Context.FailedExecution call, ExecutionAttributes ignored) {
        if (call.exception() instanceof S3Exception refused) {
            endSessionIf(last -> REJECTIONS.contains(S3Errors.code(refused))
                    || (refused.statusCode() == HttpURLConnection.HTTP_FORBIDDEN
                            && last.expirationTime().filter(Instant.now()::isAfter).isPresent()));
        }
    }

    private void endSessionIf(Predicate<AwsCredentials> isRejected) {
        Session session = current.get();
        if (session != null && isRejected.test(session.last())
                && current.compareAndSet(session, null)) {
            release(session.provider());
        }
    }

    private static void release(AwsCredentialsProvider provider) {
        if (provider instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }

    @Override
    public void close() {
        endSessionIf(_ -> true);
    }
}
