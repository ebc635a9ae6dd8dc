// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.destination.s3;

import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** The SDK's usual credentials, with a short reason if there are none. Thread-safe. */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    /** This supplier reads a changed file again. */
    private final DefaultCredentialsProvider usual = DefaultCredentialsProvider.builder()
            .profileFile(ProfileFileSupplier.defaultSupplier()).build();
    private final S3Settings settings;

    S3Credentials(S3Settings settings) {
        this.settings = settings;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return usual.resolveCredentials();
        } catch (SdkClientException ignored) {
            // Its message has a paragraph for each source. Only the source that the user has configured matters.
            return from("AWS_WEB_IDENTITY_TOKEN_FILE",
                    WebIdentityTokenFileCredentialsProvider::create)
                    .or(() -> from("AWS_PROFILE", ProfileCredentialsProvider::create))
                    .or(() -> from("AWS_CONTAINER_CREDENTIALS_FULL_URI",
                            ContainerCredentialsProvider::create))
                    .or(() -> from("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                            ContainerCredentialsProvider::create))
                    .orElseThrow(() -> SdkClientException.create(
                            "found no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"));
        }
    }

    private <P extends AwsCredentialsProvider & SdkAutoCloseable> Optional<AwsCredentials> from(
            String variable, Supplier<P> source) {
        return settings.variable(variable).map(ignored -> {
            try (P provider = source.get()) {
                return provider.resolveCredentials();
            } catch (RuntimeException failed) {
                throw SdkClientException
                        .create(variable + " gives no credentials: " + S3Errors.reason(failed));
            }
        });
    }

    @Override
    public void close() {
        usual.close();
    }
}
