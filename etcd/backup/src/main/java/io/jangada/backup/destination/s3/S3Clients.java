// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import java.util.Optional;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/** Builds the SDK's client for a store. */
final class S3Clients {
    private S3Clients() {}

    /* Stores other than AWS often lack a DNS name for each bucket, and the newer checksums with their chunked encoding. */
    static S3Client create(S3Settings settings, CredentialSource source,
            SdkHttpClient.Builder<?> http) {
        // Most other stores accept the default, and AWS answers with the right region.
        Region region = settings.chosenRegion().map(Region::of)
                .or(() -> regionOf(new AwsProfileRegionProvider())).orElse(Region.US_EAST_1);
        shareWithSts(region);
        S3Http.becomeDefault(settings);
        S3Credentials credentials = new S3Credentials(source);
        S3ClientBuilder builder = S3Client.builder().httpClientBuilder(http).region(region)
                .credentialsProvider(credentials)
                .endpointProvider(endpoints(settings.chosenAddressingStyle()))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(
                        calls -> calls.retryStrategy(AwsRetryStrategy.standardRetryStrategy())
                                .addExecutionInterceptor(credentials)
                                .addExecutionInterceptor(new OverwriteGuard.BeforeEachAttempt()));
        settings.chosenEndpoint().ifPresent(builder::endpointOverride);
        return builder.build();
    }

    /* An STS client that finds no region ignores its configured endpoint, and sends the token to sts.amazonaws.com. */
    private static void shareWithSts(Region region) {
        if (regionOf(new AwsRegionProviderChain(new SystemSettingsRegionProvider(),
                new AwsProfileRegionProvider())).isEmpty()) {
            System.setProperty(SdkSystemSetting.AWS_REGION.property(), region.id());
        }
    }

    private static Optional<Region> regionOf(AwsRegionProvider provider) {
        try {
            return Optional.of(provider.getRegion());
        } catch (SdkClientException _) {
            return Optional.empty();
        }
    }

    /* The SDK lacks the profile's s3 section, and refuses to combine another store with Amazon's variants. botocore ignores them there. */
    private static S3EndpointProvider endpoints(String style) {
        S3EndpointProvider usual = S3EndpointProvider.defaultProvider();
        boolean isDualStack = S3Settings.isOnInProfile("s3.use_dualstack_endpoint");
        boolean isAccelerated = S3Settings.isOnInProfile("s3.use_accelerate_endpoint");
        return call -> usual.resolveEndpoint(call.endpoint() == null
                ? call.toBuilder().useDualStack(isDualStack || call.useDualStack())
                        .accelerate(isAccelerated)
                        .forcePathStyle(style.equals("path") && !isAccelerated).build()
                : call.toBuilder().useDualStack(false).useFips(false)
                        .forcePathStyle(!style.equals("virtual"))
                        .build());
    }
}
