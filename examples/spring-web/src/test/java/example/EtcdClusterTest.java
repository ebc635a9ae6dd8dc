// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.testkit.EtcdCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test kit's servers run with the Netty, Prometheus and SLF4J that Spring Boot chooses. */
@Timeout(300)
class EtcdClusterTest {
    @Test
    void aClusterServesJsonAndMetrics() throws Exception {
        try (EtcdCluster cluster = EtcdCluster.of(3)) {
            URI leader = cluster.leader().endpoint();

            String members = http(leader.resolve("/v3/cluster/member/list"),
                    HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString("{}")));
            String metrics = http(leader.resolve("/metrics"), HttpRequest.newBuilder());

            assertTrue(members.contains("\"name\":\"m3\""), members);
            assertTrue(metrics.contains("# TYPE etcd_server_proposals_applied_total gauge"), metrics);
        }
    }

    private static String http(URI uri, HttpRequest.Builder request) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
