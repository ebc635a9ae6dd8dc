// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.s3.RecordingHttp.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice, renewal and failures of credentials. */
@Tag("slow")
class BucketCredentialsTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/backup";
    private static final String KEYS = "aws_access_key_id = other\naws_secret_access_key = hidden\n";
    /** The SDK hides a failed renewal unless it knows the code as a permanent one. */
    private static final Response STS_REFUSAL = new Response(400,
            "<ErrorResponse><Error><Code>StsFailure</Code><Message>bad: hidden</Message></Error></ErrorResponse>");

    @RegisterExtension
    final ScriptedCloud cloud = new ScriptedCloud();
    private final Path folder;

    BucketCredentialsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeEach
    void removeKeys() {
        System.setProperty("aws.accessKeyId", "");
        System.setProperty("aws.secretAccessKey", "");
    }

    private void useWebIdentity() throws IOException {
        System.setProperty("aws.roleArn", ROLE);
        System.setProperty("aws.webIdentityTokenFile",
                Files.writeString(folder.resolve("token"), "hidden\n").toString());
    }

    @Test
    void failedSourceIsRetriedAndNeverReplaced() throws IOException {
        useWebIdentity();
        ScriptedCloud.useProfiles(folder, "[default]\n" + KEYS);
        var working = cloud.sts;
        cloud.sts = _ -> STS_REFUSAL;
        Destination destination = cloud.open();

        assertThatThrownBy(destination::folders)
                .hasMessageEndingWith(
                        "AWS_WEB_IDENTITY_TOKEN_FILE provided no credentials: StsFailure: bad: ***");
        cloud.sts = working;
        destination.folders();
        destination.folders();

        assertThat(cloud.storeRequests).hasSize(2)
                .allMatch(request -> request.header("Authorization").contains("=role-2/"));
    }

    @Test
    void profileWithoutKeysGetsAWarning() throws IOException {
        ScriptedCloud.useProfiles(folder, "[profile ops]\nregion = eu-west-3\n");
        System.setProperty("aws.profile", "ops");

        assertThat(CredentialSource.configured().warning())
                .contains(
                        "AWS_PROFILE is set, but provides no credentials; using the instance role");

        useWebIdentity();
        assertThat(CredentialSource.configured().warning()).isEmpty();
    }

    @Test
    void tokenGoesToTheConfiguredStsWithoutARegion() throws IOException {
        useWebIdentity();

        cloud.open(ScriptedCloud.settings("https://store.test", "", ""),
                S3Encryption.BUCKET_DEFAULT).folders();

        assertThat(cloud.stsRequests).map(request -> request.head().host())
                .containsExactly("sts.test");
    }

    /** Opening makes no request. Without profile lines, the token comes from the environment. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            https://store.test                                       ; true  ;
            https://s3.amazonaws.com.store.test                      ; true  ;
            https://s3-own-1.eu-west-1.elb.amazonaws.com             ; true  ;
            ''                                                       ; false ;
            https://s3.dualstack.eu-west-1.amazonaws.com             ; false ;
            https://bucket.vpce-1a.s3.us-east-1.vpce.amazonaws.com   ; false ;
            https://store.test ; true  ; role_arn = r|web_identity_token_file = t
            https://store.test ; true  ; role_arn = r|source_profile = b|[profile b]|role_arn = r|web_identity_token_file = t
            https://store.test ; false ; role_arn = r|web_identity_token_file = t|endpoint_url = https://sts.test
            https://store.test ; false ; role_arn = r|services = s|[services s]|sts =|  endpoint_url = https://sts.test
            https://store.test ; true  ; role_arn = r|services = s|[services s]|s3 =|  endpoint_url = https://store.test
            https://store.test ; true  ; role_arn = r|endpoint_url = https://sts.test|ignore_configured_endpoint_urls = true
            https://store.test ; false ; credential_process = keys
            """)
    void roleForAnotherStoreNeedsANamedSts(String store, boolean isRefused,
            @Nullable String profile) throws IOException {
        System.clearProperty("aws.endpointUrlSts");
        if (profile == null) {
            useWebIdentity();
        } else {
            ScriptedCloud.useProfiles(folder, "[default]\n" + profile.replace('|', '\n'));
        }
        ThrowingCallable open = () -> cloud.open(ScriptedCloud.settings(store, "", ""),
                S3Encryption.BUCKET_DEFAULT);

        if (isRefused) {
            assertThatThrownBy(open).hasMessageContaining("set AWS_ENDPOINT_URL_STS");
        } else {
            assertThatCode(open).doesNotThrowAnyException();
        }
        assertThat(cloud.stsRequests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', eu-west-3", "us-west-2, us-west-2"})
    void stsGetsTheBucketsRegionUnlessItHasItsOwn(String own, String expected) throws IOException {
        System.setProperty("aws.region", own);
        ScriptedCloud.useProfiles(folder, "[default]\nrole_arn = " + ROLE
                + "\nsource_profile = base\n[profile base]\n" + KEYS);

        cloud.open(ScriptedCloud.settings("", "eu-west-3", ""), S3Encryption.BUCKET_DEFAULT)
                .folders();

        assertThat(cloud.stsRequests.getFirst().head().host()).isEqualTo("sts.test");
        assertThat(cloud.stsRequests.getFirst().header("Authorization"))
                .contains(expected + "/sts/");
    }

    @Test
    void expiredKeysAreRenewedWithinTheCall() throws IOException {
        useWebIdentity();
        cloud.store = request -> request.header("Authorization").contains("=role-1/")
                ? Response.error(400, "ExpiredToken")
                : Response.listing();

        assertThat(cloud.open().folders()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"400, ExpiredToken, 2200, StsFailure",
        "403, InvalidAccessKeyId, 2200, StsFailure",
        "403, AccessDenied, 2000, StsFailure", "403, AccessDenied, 2200, AccessDenied"})
    void failedRenewalIsNamedOnceTheKeysStopWorking(int status, String code, int expiryYear,
            String named) throws IOException {
        useWebIdentity();
        cloud.sts = request -> cloud.keys(request, Instant.parse(expiryYear + "-01-01T00:00:00Z"));
        Destination destination = cloud.open();
        destination.folders();
        cloud.sts = _ -> STS_REFUSAL;
        cloud.store = _ -> Response.error(status, code);

        assertThatThrownBy(destination::folders).isInstanceOf(IOException.class);
        assertThatThrownBy(destination::folders).hasMessageContaining(named);
    }

    @ParameterizedTest
    @DisabledOnOs(OS.WINDOWS)
    @CsvSource({"[profile ops]|login_session = me, are not supported",
        "[profile ops]|sso_session = a|sso_account_id = 1|sso_role_name = b, are not supported",
        "[profile ops]|credential_process = echo hidden, not valid JSON",
        "[profile ops]|credential_process = echo hidden >&2 && exit 3, exited with code 3",
        "[profile ops]|aws_secret_access_key = hidden, the profile \"ops\" provided no",
        "[profile ops]|aws_secret_access_key hidden, profile file is invalid",
        "[profile typo]|aws_secret_access_key = hidden, the profile \"ops\" provided no",
        "[profile ops]|region = eu-west-1, the instance role provided no"})
    void brokenProfileIsNamedWithoutSecrets(String lines, String words) throws IOException {
        System.setProperty("aws.profile", "ops");
        ScriptedCloud.useProfiles(folder, lines.replace('|', '\n'));

        assertFailsWith(words);
    }

    @Test
    void unreadableProfileFileIsNotSkipped() {
        System.setProperty("aws.sharedCredentialsFile", folder.toString());

        assertFailsWith("not a readable file");
    }

    @Test
    void keyWithoutItsSecretIsNotSkipped() throws IOException {
        useWebIdentity();
        System.setProperty("aws.accessKeyId", "key");

        assertFailsWith("AWS_SECRET_ACCESS_KEY");
    }

    private void assertFailsWith(String words) {
        assertThatThrownBy(() -> cloud.open().folders()).message().contains(words)
                .doesNotContain("hidden", "software.amazon");
        assertThat(cloud.storeRequests).isEmpty();
    }
}
