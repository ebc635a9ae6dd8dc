// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.network.tls.TestAuthority;
import io.jangada.packages.Http;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/** Calls single members through their HTTP gateway. A refusal is an {@link IOException}. Thread-safe. */
final class Client {
    static final String PASSWORD = "secret";

    private final HttpClient http;
    private final String scheme;
    private final Map<String, String> tokensByPod = new ConcurrentHashMap<>();

    private Client(HttpClient.Builder http, String scheme) {
        this.http = http.version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5))
                .build();
        this.scheme = scheme;
    }

    static Client plain() {
        return new Client(HttpClient.newBuilder(), "http");
    }

    /** A client with mTLS. It connects to addresses, and expects {@code host} in the members' certificates. */
    static Client secure(TestAuthority authority, String host)
            throws IOException, GeneralSecurityException {
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(TestAuthority.keyStore(authority.clientOnly("", host), PASSWORD.toCharArray()),
                PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authority.trustStore());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        var parameters = new SSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(host)));
        return new Client(HttpClient.newBuilder().sslContext(context).sslParameters(parameters),
                "https");
    }

    /** Writes a new key, and reads {@code earlierKey} in the same transaction. */
    WriteHistory.Write write(Pod pod, String earlierKey) throws IOException, InterruptedException {
        String key = "key/" + UUID.randomUUID();
        JsonNode response = call(pod, "kv/txn", Map.of("success", List.of(
                Map.of("request_range", Map.of("key", bytes(earlierKey))),
                Map.of("request_put", Map.of("key", bytes(key), "value", bytes(key))))));
        return new WriteHistory.Write(pod.name(), response.at("/header/cluster_id").asText(), key,
                response.at("/header/revision").asLong(),
                response.at("/responses/0/response_range/kvs/0/mod_revision").asLong());
    }

    /** The stored writes, by revision. */
    NavigableMap<Long, String> read(Pod pod) throws IOException, InterruptedException {
        NavigableMap<Long, String> writes = new TreeMap<>();
        for (JsonNode pair : call(pod, "kv/range",
                Map.of("key", bytes("key/"), "range_end", bytes("key0"))).path("kvs")) {
            writes.put(pair.path("mod_revision").asLong(),
                    new String(pair.path("value").binaryValue(), StandardCharsets.UTF_8));
        }
        return writes;
    }

    /** The pod names of all members. They come from the peer URLs, since a member has no name before its first start. */
    List<String> members(Pod pod) throws IOException, InterruptedException {
        return call(pod, "cluster/member/list", Map.of("linearizable", true)).findValues("peerURLs")
                .stream()
                .map(urls -> urls.path(0).asText().replaceAll(".*//|[.:].*", "")).sorted().toList();
    }

    JsonNode status(Pod pod) throws IOException, InterruptedException {
        return call(pod, "maintenance/status", Map.of());
    }

    /** Whether the member serves and votes now. The pod's status lags. */
    static boolean votes(Pod pod) throws InterruptedException {
        try {
            return pod.isReady()
                    && Http.text("http://" + pod.address() + ":2381/readyz").startsWith("ok");
        } catch (IOException _) {
            return false;
        }
    }

    /** The samples of a metric with labels. */
    static List<String> metric(Pod pod, String name) throws IOException, InterruptedException {
        return Http.text("http://" + pod.address() + ":2381/metrics").lines()
                .filter(line -> line.startsWith(name + "{")).toList();
    }

    /** Logs in as root if the member asks for a user. */
    private JsonNode call(Pod pod, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        try {
            return post(pod, path, body);
        } catch (IOException refused) {
            if (!refused.toString().matches("(?s).*(user name is empty|invalid auth token).*")) {
                throw refused;
            }
            tokensByPod.remove(pod.uid());
            tokensByPod.put(pod.uid(),
                    post(pod, "auth/authenticate", Map.of("name", "root", "password", PASSWORD))
                            .path("token").asText());
            return post(pod, path, body);
        }
    }

    private JsonNode post(Pod pod, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        var request = Http.request("POST", scheme + "://" + pod.address() + ":2379/v3/" + path,
                body);
        String token = tokensByPod.get(pod.uid());
        return Http.call(http, token == null ? request : request.header("Authorization", token));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
