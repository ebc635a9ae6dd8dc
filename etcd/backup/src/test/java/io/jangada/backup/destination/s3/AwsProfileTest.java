// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.pem.internal.PemBlock;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A row has the lines of the default profile. A semicolon ends a line, and {@code >} begins a nested setting. */
class AwsProfileTest {
    @RegisterExtension
    final ScriptedCloud cloud = new ScriptedCloud();
    @TempDir
    Path folder;

    /** The hosts are those that botocore chooses for the same profiles. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            output = json                                              | bucket.s3.eu-west-1.amazonaws.com
            s3 = >addressing_style = path                              | s3.eu-west-1.amazonaws.com
            use_dualstack_endpoint = true                              | bucket.s3.dualstack.eu-west-1.amazonaws.com
            s3 = >use_dualstack_endpoint = true                        | bucket.s3.dualstack.eu-west-1.amazonaws.com
            s3 = >use_accelerate_endpoint = true >addressing_style = path | bucket.s3-accelerate.amazonaws.com
            use_fips_endpoint = true                                   | bucket.s3-fips.eu-west-1.amazonaws.com
            endpoint_url = https://all.test                            | all.test
            endpoint_url = https://all.test;s3 = >addressing_style = virtual | bucket.all.test
            endpoint_url = https://all.test;use_dualstack_endpoint = true | all.test
            endpoint_url = https://all.test;use_fips_endpoint = true   | all.test
            endpoint_url = https://all.test;services = own             | s3.test
            services = own;ignore_configured_endpoint_urls = true      | bucket.s3.eu-west-1.amazonaws.com
            """)
    void profileChoosesTheHost(String lines, String host) throws IOException {
        use(lines);

        cloud.open().folders();

        assertThat(cloud.storeRequests.getFirst().head().host()).isEqualTo(host);
    }

    @Test
    void flagComesBeforeTheVariableAndThatBeforeTheProfile() throws IOException {
        use("ca_bundle = profile.pem;endpoint_url = https://profile.test");
        Map<String, String> variables = Map.of("AWS_CA_BUNDLE", "variable.pem", "AWS_ENDPOINT_URL",
                "https://variable.test");

        assertChosen(settings("https://flag.test", "flag.pem", variables), "flag");
        assertChosen(settings("", "", variables), "variable");
        assertChosen(settings("", "", Map.of()), "profile");
    }

    @Test
    void bundleMayBeInTheHomeDirectoryAndAStoreWithoutTlsNeedsNone() throws IOException {
        use("ca_bundle = ~/ca.pem");
        Map<String, String> home = Map.of("HOME", "/home/me");

        assertThat(settings("https://store.test", "", home).chosenCaFile().orElseThrow().text())
                .isEqualTo("/home/me/ca.pem");
        assertThat(S3Trust.forStore(settings("http://store.test", "", home))).isEmpty();
        assertThat(S3Trust.forSts(settings("http://store.test", "", home))).isEmpty();
        assertThat(settings("", "", Map.of("HOME", "/home/me", "AWS_CA_BUNDLE", "~/other.pem"))
                .chosenCaFile().orElseThrow().text()).isEqualTo("/home/me/other.pem");
    }

    @ParameterizedTest
    @CsvSource({"no-such-file", ".", "pom.xml"})
    void credentialsForAStoreWithoutTlsNeedNoBundleEither(String bundle) throws IOException {
        use("ca_bundle = " + bundle);
        try {
            S3Http.becomeDefault(settings("http://store.test", "", Map.of()));

            assertThat(new S3Http().createHttpClientBuilder()).isNotNull();
        } finally {
            S3Http.becomeDefault(settings("", "", Map.of()));
        }
    }

    @Test
    void bundleMayHoldAKey() throws Exception {
        TrustManagerFactory jdk = TrustManagerFactory.getInstance("PKIX");
        jdk.init((KeyStore) null);
        X509Certificate authority = issuers(jdk.getTrustManagers())[0];
        use("ca_bundle = " + Files.writeString(folder.resolve("both.pem"),
                PemBlock.text(PemBlock.PRIVATE_KEY, new byte[32])
                        + PemBlock.text(PemBlock.CERTIFICATE, authority.getEncoded())));

        assertThat(issuers(S3Trust.forStore(settings("", "", Map.of())).orElseThrow()))
                .containsExactly(authority);
    }

    private static X509Certificate[] issuers(TrustManager[] managers) {
        return ((X509TrustManager) managers[0]).getAcceptedIssuers();
    }

    @Test
    void ignoringConfiguredEndpointsSparesTheFlag() throws IOException {
        use("ignore_configured_endpoint_urls = true");
        Map<String, String> variables = Map.of("AWS_ENDPOINT_URL", "https://variable.test");

        assertThat(settings("", "", variables).chosenEndpoint()).isEmpty();
        assertThat(settings("https://flag.test", "", variables).chosenEndpoint()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ca_bundle = no-such-file  | cannot read ca_bundle of the profile "default"
            endpoint_url = store:9000 | endpoint_url of the profile "default" is "store:9000", but must be http
            services = mistyped       | has no such services section
            """)
    void wrongSettingIsNamed(String lines, String message) throws IOException {
        use(lines);
        S3Settings settings = settings("", "", Map.of());

        assertThatThrownBy(() -> {
            S3Http.forStore(settings);
            cloud.open(settings, S3Encryption.BUCKET_DEFAULT);
        }).isInstanceOf(CommandFailure.class).hasMessageContaining(message);
    }

    private static void assertChosen(S3Settings settings, String source) {
        assertThat(settings.chosenEndpoint().orElseThrow()).hasHost(source + ".test");
        assertThat(settings.chosenCaFile().orElseThrow().text()).isEqualTo(source + ".pem");
    }

    private static S3Settings settings(String endpoint, String caFile,
            Map<String, String> variables) {
        return new S3Settings(endpoint, "", caFile, "", variables, Duration.ofMinutes(1));
    }

    private void use(String lines) throws IOException {
        System.clearProperty("aws.endpointUrlS3");
        ScriptedCloud.useProfiles(folder,
                ("[default];region = eu-west-1;" + lines
                        + ";[services own];s3 = >endpoint_url = https://s3.test;")
                        .replace(" >", "\n  ").replace(';', '\n'));
    }
}
