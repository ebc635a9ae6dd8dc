// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import io.jangada.testkit.EtcdMember;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The test kit runs with the JUnit, Netty, Prometheus and SLF4J that Spring Boot chooses. */
@Timeout(300)
class EtcdClusterTest {
    @Test
    void theClusterOfARunStopsAtItsEnd() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();

        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(Run.class)).build(), results);

        assertEquals(List.of(), results.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException).toList());
        assertFalse(Run.member.isRunning());
    }

    static class Run {
        @RegisterExtension
        static final EtcdExtension ETCD = EtcdExtension.forWholeRun(EtcdCluster.builder().members(3));
        static EtcdMember member;

        @Test
        void aClusterServesJsonAndMetrics() throws Exception {
            member = ETCD.cluster().leader();
            URI leader = member.endpoint();

            String members = http(leader.resolve("/v3/cluster/member/list"),
                    HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString("{}")));
            String metrics = http(leader.resolve("/metrics"), HttpRequest.newBuilder());

            assertTrue(members.contains("\"name\":\"m3\""), members);
            assertTrue(metrics.contains("# TYPE etcd_server_proposals_applied_total gauge"), metrics);
        }

        @Test
        void aClusterServesGrpc() {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(ETCD.cluster().leader().endpoint().getAuthority()).usePlaintext().build();
            try {
                PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

                assertTrue(KVGrpc.newBlockingStub(channel).put(put).getHeader().getRevision() > 1);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static String http(URI uri, HttpRequest.Builder request) throws Exception {
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return client.send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
