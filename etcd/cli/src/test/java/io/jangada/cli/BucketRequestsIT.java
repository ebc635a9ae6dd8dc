// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.s3.S3Address;
import io.jangada.backup.destination.s3.S3Destination;
import io.jangada.backup.destination.s3.S3Encryption;
import io.jangada.backup.destination.s3.S3Settings;
import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The S3 client against a scripted server, which plays a faulty store, a proxy, and the sources of credentials. */
@Tag("thorough")
@Tag("backups")
@ExtendWith(TestAws.class)
class BucketRequestsIT {
    private static final String URL = "s3://bucket";
    private static final String EMPTY = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
    private static final String STS_KEYS = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>of-the-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
            <Expiration>2200-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;
    private static final String CONTAINER_KEYS = "{\"AccessKeyId\": \"k\", \"SecretAccessKey\": \"s\"}";

    private final HttpServer server;
    private final String endpoint;

    BucketRequestsIT() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint = "http://localhost:" + server.getAddress().getPort();
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Destination open(HttpHandler handler) {
        server.createContext("/bucket", handler);
        return TestAws.open(URL, endpoint, Map.of());
    }

    private static void answer(HttpExchange call, int status, String body) throws IOException {
        try (call) {
            call.sendResponseHeaders(status, body.length());
            call.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Test
    void listingHasAllPages() throws IOException {
        String page = "<ListBucketResult><Contents><Key>a/%s</Key><Size>7</Size></Contents><IsTruncated>%s</IsTruncated>%s</ListBucketResult>";
        try (Destination destination = open(call -> answer(call, 200,
                call.getRequestURI().getQuery().contains("token=next")
                        ? page.formatted("2", false, "")
                        : page.formatted("1", true,
                                "<NextContinuationToken>next</NextContinuationToken>")))) {
            assertThat(destination.files("a", "")).containsOnlyKeys("1", "2");
        }
    }

    @ParameterizedTest
    @CsvSource({"200, <html></html>, not send a valid S3 response",
        "200, <!doctype html>, not send a valid S3 response",
        "200, <ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>, not send a valid S3 response",
        "404, no such page, the server returned HTTP 404",
        "307, moved, --s3-region eu-west-3",
        "400, <Error><Code>AuthorizationHeaderMalformed</Code></Error>, --s3-region eu-west-3",
        "400, <Error><Code>InvalidArgument</Code></Error>, InvalidArgument",
        "301, <Error><Code>PermanentRedirect</Code></Error>, --s3-region eu-west-3"})
    void wrongServerIsNotAnEmptyBucket(int status, String body, String words) {
        try (Destination destination = open(call -> {
            call.getResponseHeaders().add("x-amz-bucket-region", "eu-west-3");
            answer(call, status, body);
        })) {
            assertThatThrownBy(destination::folders).isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining(words);
        }
    }

    /* For the length 0, the server sends no Content-Length. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void cutDownloadIsNotAShortFile(int lengthBytes) {
        try (Destination destination = open(call -> {
            call.sendResponseHeaders(200, lengthBytes);
            call.getResponseBody().write(new byte[50]);
            call.getResponseBody().flush();
            throw new IOException("closes the connection");
        })) {
            assertThatThrownBy(() -> {
                try (InputStream in = destination.read("a/1")) {
                    in.readAllBytes();
                }
            }).isExactlyInstanceOf(IOException.class)
                    .hasMessageStartingWith("the download of s3://bucket/a/1 failed");
        }
    }

    @Test
    void closingDoesNotWaitForTheRest() throws IOException {
        try (Destination destination = open(call -> {
            call.sendResponseHeaders(200, 100);
            call.getResponseBody().write(200);
            call.getResponseBody().flush();
        }); InputStream in = destination.read("a/1")) {
            assertThat(in.read()).isEqualTo(200);
        }
    }

    @Test
    void serverThatNeitherReadsNorAnswersFailsTheCall() {
        server.createContext("/", _ -> {});
        try (Destination destination = new S3Destination(S3Address.parse(URL),
                new S3Settings(endpoint, "", "", "", Map.of(), Duration.ofMillis(50)),
                S3Encryption.BUCKET_DEFAULT, _ -> {})) {
            assertThatThrownBy(destination::folders).isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("stalled");
            assertThatThrownBy(
                    () -> destination.create("a/1", out -> out.write(new byte[12 << 20])))
                    .isExactlyInstanceOf(IOException.class).hasMessageContaining("stalled");
        }
    }

    @Test
    void proxyGetsItsPassword() throws IOException {
        String expected = "Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(UTF_8));
        server.createContext("/", call -> {
            call.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"proxy\"");
            answer(call,
                    expected.equals(call.getRequestHeaders().getFirst("Proxy-Authorization"))
                            ? 200
                            : 407,
                    EMPTY);
        });
        try (Destination destination = TestAws.open(URL, endpoint,
                Map.of("HTTP_PROXY", endpoint.replace("//", "//me:p%40ss@")))) {
            assertThat(destination.folders()).isEmpty();
        }
    }

    /* A request to a proxy has an absolute URL. */
    @Test
    void podGetsItsKeysFromStsThroughTheProxy(@TempDir Path folder) throws IOException {
        server.createContext("/", call -> {
            boolean isRight = call.getRequestURI().isAbsolute()
                    && new String(call.getRequestBody().readAllBytes(), UTF_8)
                            .contains("WebIdentityToken=good-token");
            answer(call, isRight ? 200 : 403, isRight
                    ? STS_KEYS
                    : "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
        });
        List<String> signatures = new CopyOnWriteArrayList<>();
        server.createContext("/bucket", call -> {
            signatures.add(String.valueOf(call.getRequestHeaders().getFirst("Authorization")));
            answer(call, 200, EMPTY);
        });
        Path token = Files.writeString(folder.resolve("token"), "bad-token");
        try (LoggedProcess program = TestAws.process(folder.resolve("log"), endpoint)) {
            program.environment().keySet().removeIf(name -> name.contains("ACCESS_KEY"));
            program.environment()
                    .putAll(Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(), "AWS_ROLE_ARN",
                            "arn:aws:iam::123456789012:role/backup", "HTTP_PROXY",
                            endpoint.replace("http://", "")));

            assertThat(
                    program.start(List.of(Program.path()), List.of("backup", "list", URL)).exits(1))
                    .hasLineCount(1)
                    .endsWith(
                            "AWS_WEB_IDENTITY_TOKEN_FILE provided no credentials: AccessDenied\n");
            Files.writeString(token, "good-token");
            program.restart();
            program.awaitExit();
            assertThat(signatures).as(program.output()).isNotEmpty()
                    .allMatch(header -> header.contains("Credential=of-the-role/"));
        }
    }

    @ParameterizedTest
    @CsvSource({"AWS_WEB_IDENTITY_TOKEN_FILE, hidden, NoSuchBucket",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE, hidden, NoSuchBucket",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE, hidden|, contains a line break"})
    void sourceOfCredentialsGetsTheCaAndItsTokenStaysSecret(String variable, String token,
            String words, @TempDir Path folder) throws Exception {
        server.createContext("/",
                call -> answer(call, 404, "<Error><Code>NoSuchBucket</Code></Error>"));
        TestAuthority authority = new TestAuthority(folder, "private");
        HttpsServer source = startSourceOfCredentials(authority);
        String sourceUrl = "https://localhost:" + source.getAddress().getPort();
        try (LoggedProcess program = TestAws.process(folder.resolve("log"), endpoint)) {
            program.environment().keySet().removeIf(name -> name.contains("ACCESS_KEY"));
            program.environment().putAll(Map.of("AWS_ENDPOINT_URL_STS", sourceUrl,
                    "AWS_CONTAINER_CREDENTIALS_FULL_URI", sourceUrl + "/container",
                    "AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/backup",
                    variable, Files.writeString(folder.resolve("token"), token.replace('|', '\n'))
                            .toString()));

            assertThat(program
                    .start(List.of(Program.path()),
                            List.of("backup", "list", URL, "--s3-cacert=" + authority.file()))
                    .exits(1))
                    .contains(words).doesNotContain("hidden");
        } finally {
            source.stop(0);
        }
    }

    private static HttpsServer startSourceOfCredentials(TestAuthority authority) throws Exception {
        char[] password = "password".toCharArray();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(TestAuthority.keyStore(authority.mutual("source", "localhost"), password),
                password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        var source = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                0);
        source.setHttpsConfigurator(new HttpsConfigurator(tls));
        source.createContext("/", call -> answer(call, 200, STS_KEYS));
        source.createContext("/container", call -> answer(call, 200, CONTAINER_KEYS));
        source.start();
        return source;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "s3:/bucket/p | --s3-region= | must be a directory or s3://",
        "S3://key:hidden@bucket | --s3-region= | must be a directory or s3://",
        "s3:// | --s3-region= | 3 to 255",
        "s3://key:hidden/x@bucket | --s3-region= | \"s3://***@bucket\"",
        "s3://localhost:9000/bucket | --s3-region= | use --s3-endpoint",
        "s3://bucket//p | --s3-region= | the prefix must not contain",
        "s3://bucket/../p | --s3-region= | the prefix must not contain",
        "s3://bucket/p?key=hidden | --s3-region= | the prefix must not contain",
        "s3://bucket | --s3-endpoint=localhost:PORT | must be http://HOST",
        "s3://bucket | --s3-endpoint=http://localhost:99999 | must be http://HOST",
        "s3://bucket | --s3-endpoint=http://key:hidden@localhost:PORT | must not contain credentials",
        "s3://bucket | --s3-region=eu west | must be a region",
        "s3://bucket | --s3-cacert=missing.pem | cannot read --s3-cacert missing.pem",
        "s3://bucket | --s3-cacert=pom.xml | must be a file of PEM",
        "s3://bucket | --s3-cacert=/dev/null | file is empty",
        "s3://bucket | --s3-addressing-style=host | must be path, virtual or auto",
        "s3://bucket | --s3-sse=kms | must be AES256, aws:kms",
        "s3://bucket | --s3-kms-key-id=my key | must be the ID, ARN or alias",
        "s3://bucket--use1-az4--x-s3 | --s3-region= | a directory bucket",
        "bucket/p | --s3-region= | but DEST is the directory"})
    void typoGetsOneLineWithoutSecrets(String dest, String flag, String words) {
        Program.Result result = Program.here("backup", "list", dest, "--s3-endpoint=" + endpoint,
                flag.replace("PORT", Integer.toString(server.getAddress().getPort())));

        assertThat(result.output()).hasLineCount(1).contains(words).doesNotContain("hidden");
        assertThat(result.exitCode()).isEqualTo(128);
    }
}
