// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.toolclient.output.CommandFailure;
import java.net.URI;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;

/** Keeps a token for another store away from Amazon. Without a configured endpoint, the SDK assumes each role at Amazon's STS. */
final class StsGuard {
    /** Other hosts under amazonaws.com, such as load balancers and instances, belong to Amazon's customers. */
    private static final Pattern AMAZON_S3 = Pattern.compile(
            "(?i)(.+\\.)?s3(-[-a-z0-9]+)?(\\.dualstack)?(\\.[-a-z]+-\\d+)?(\\.vpce)?\\.amazonaws\\.(com|com\\.cn|eu)");

    private StsGuard() {}

    /** Refuses a source that would ask Amazon for the keys to another store, unless the user has named an endpoint for STS. */
    static void check(CredentialSource source, S3Settings settings) {
        settings.chosenEndpoint().map(URI::getHost)
                .filter(host -> source.usesSts() && !AMAZON_S3.matcher(host).matches()
                        && !hasEndpoint())
                .ifPresent(host -> {
                    throw CommandFailure.badArguments(source.name()
                            + " needs an STS endpoint, because the store " + host
                            + " is not Amazon S3: set AWS_ENDPOINT_URL_STS (in the Helm chart, s3.stsEndpoint)"
                            + " to the server that should receive your credentials");
                });
    }

    /* The SDK's STS client makes the same call, so this also obeys profiles and AWS_IGNORE_CONFIGURED_ENDPOINT_URLS. */
    private static boolean hasEndpoint() {
        return AwsClientEndpointProvider.builder()
                .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_STS")
                .serviceEndpointOverrideSystemProperty("aws.endpointUrlSts")
                .serviceProfileProperty("sts").resolveFromOverrides().isPresent();
    }
}
