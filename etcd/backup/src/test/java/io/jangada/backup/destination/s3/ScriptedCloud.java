// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.s3.RecordingHttp.Request;
import io.jangada.backup.destination.s3.RecordingHttp.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import software.amazon.awssdk.core.SdkSystemSetting;

/** Plays S3 and STS without a socket. System properties hide this machine's credentials, profiles and instance metadata from the SDK. */
final class ScriptedCloud implements BeforeEachCallback, AfterEachCallback {
    final List<Request> storeRequests = new ArrayList<>();
    final List<Request> stsRequests = new ArrayList<>();
    final List<String> notices = new ArrayList<>();
    Function<Request, Response> store = _ -> Response.listing();
    Function<Request, Response> sts = request -> keys(request,
            Instant.parse("2200-01-01T00:00:00Z"));

    private final Properties saved = (Properties) System.getProperties().clone();
    private final List<Destination> opened = new ArrayList<>();

    @Override
    public void beforeEach(ExtensionContext ignored) {
        Stream.of(SdkSystemSetting.AWS_REGION, SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE,
                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI,
                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
                .forEach(setting -> System.setProperty(setting.property(), ""));
        System.getProperties().putAll(Map.of("aws.accessKeyId", "key", "aws.secretAccessKey",
                "secret",
                "aws.disableEc2Metadata", "true", "aws.profile", "default",
                "aws.configFile", "no-such-file", "aws.sharedCredentialsFile", "no-such-file",
                "aws.endpointUrlS3", "https://store.test", "aws.endpointUrlSts", "https://sts.test",
                SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), RecordingHttp.class.getName()));
        RecordingHttp.SCRIPT.set(request -> {
            boolean isForSts = request.body().startsWith("Action=");
            (isForSts ? stsRequests : storeRequests).add(request);
            return (isForSts ? sts : store).apply(request);
        });
    }

    @Override
    public void afterEach(ExtensionContext ignored) {
        opened.forEach(Destination::close);
        System.setProperties(saved);
    }

    /** The Nth request to STS gets the access key "role-N". */
    Response keys(Request request, Instant expiration) {
        return new Response(200, """
                <%1$sResponse><%1$sResult><Credentials><AccessKeyId>role-%2$d</AccessKeyId>
                <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                <Expiration>%3$s</Expiration></Credentials></%1$sResult></%1$sResponse>
                """.formatted(request.body().split("[=&]", 3)[1], stsRequests.size(), expiration));
    }

    static void useProfiles(Path folder, String text) throws IOException {
        System.setProperty("aws.configFile",
                Files.writeString(folder.resolve("config"), text).toString());
    }

    static S3Settings settings(String endpoint, String region, String addressingStyle) {
        return new S3Settings(endpoint, region, "", addressingStyle, Map.of(),
                Duration.ofMinutes(1));
    }

    S3Destination open() {
        return open(settings("", "", ""), S3Encryption.BUCKET_DEFAULT);
    }

    S3Destination open(S3Settings settings, S3Encryption encryption) {
        var destination = new S3Destination(S3Address.parse("s3://bucket"), settings, encryption,
                notices::add, new RecordingHttp());
        opened.add(destination);
        return destination;
    }
}
