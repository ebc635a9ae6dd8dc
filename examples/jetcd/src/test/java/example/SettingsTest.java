// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class SettingsTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension.of(3);

    @Test
    void aSettingOutlivesTheLeader() throws Exception {
        try (Settings settings = new Settings(ETCD.endpoints())) {
            settings.set("colour", "blue");
            ETCD.cluster().leader().kill();
            URI next = ETCD.cluster().leader().endpoint();

            assertEquals(Optional.of("blue"), settings.get("colour"));
            // The same as JSON, where keys and values are in Base64.
            String json = http(next.resolve("/v3/kv/range"), HttpRequest.newBuilder().POST(
                    HttpRequest.BodyPublishers.ofString("{\"key\":\"Y29sb3Vy\",\"serializable\":true}")));
            assertTrue(json.contains("\"value\":\"Ymx1ZQ==\""), json);
        }
    }

    private static String http(URI uri, HttpRequest.Builder request) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
