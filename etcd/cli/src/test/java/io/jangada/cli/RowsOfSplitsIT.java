// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.harness.FreePorts;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md that involve two clusters: a split brain, and a standby. */
@Tag("program")
class RowsOfSplitsIT {

    private static EtcdClient client(Host host) {
        return new EtcdClient(List.of(host.endpoint()), 60_000);
    }

    private static String get(Host host, String path) {
        try (EtcdClient client = client(host)) {
            return client.get(host.endpoint(), path).orElse("");
        }
    }

    private static void assertProblemInEitherOrder(Scene scene, Host one, Host other,
            String words) {
        for (String endpoints : List.of(one.endpoint() + "," + other.endpoint(),
                other.endpoint() + "," + one.endpoint())) {
            Program.Result report = Scene.run("doctor", "--endpoints=" + endpoints,
                    "--command-timeout=60s");
            assertThat(report.exitCode()).as(report.output()).isOne();
            assertThat(report.output()).contains(words).doesNotContainPattern("(?m)^(ok|warning) ");
            scene.shows(report.output());
            scene.assertSays(report.output());
        }
    }

    @Row("two origins under one cluster ID")
    void partitionedMemberIsForced(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Host forced = hosts.getFirst();
        forced.close();

        forced.set("--force-new-cluster=true",
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.reserve(1).getFirst())
                .knows(List.of(forced)).serve();
        hosts.getLast().put("side", "old");

        assertProblemInEitherOrder(scene, forced, hosts.getLast(),
                "cluster at " + forced.endpoint() + " was begun by --force-new-cluster");
        assertThat(get(forced, "/metrics")).contains("origin=\"begun by --force-new-cluster");
        assertThat(get(hosts.getLast(), "/metrics")).contains("origin=\"not restored\"");
        Scene.await("the console's finding",
                () -> get(forced, "/console/api/member").contains("\"check\":\"origin\""));
    }

    /* The two have the same member ID, term and index. */
    @Row("two origins under one cluster ID")
    void clusterIsFoundedTwice(Scene scene) throws Exception {
        Host first = scene.cluster(1).getFirst();
        Host twin = twinOf(scene, first).serve();

        assertProblemInEitherOrder(scene, first, twin,
                "cluster at " + twin.endpoint() + " was begun empty (history ");
    }

    private static Host twinOf(Scene scene, Host first) throws IOException {
        return scene.host("m1", "--initial-advertise-peer-urls=" + first.peerUrl())
                .knows(List.of(first));
    }

    /* The two have the same member ID, origin and term. */
    @Row("two leaders under one cluster ID")
    void diskIsCopied(Scene scene) throws Exception {
        Host first = scene.cluster(1).getFirst();
        first.close();
        Host twin = twinOf(scene, first);
        Path from = first.path("");
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, twin.path(from.relativize(file).toString()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        first.serve();
        twin.serve();

        for (int i = 0; i < 5; i++) {
            twin.put("side", "twin");
        }

        assertProblemInEitherOrder(scene, first, twin, "reports leader " + first.id());
    }

    @Row("this cluster is a standby, and refuses writes")
    void clientWritesToAStandby(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        try (EtcdClient client = client(host)) {
            assertThat(StandbyGrpc.newBlockingStub(client.channel())
                    .change(StandbyChange.newBuilder().setSource(7).setClose(0).build())
                    .getRefusal()).isEmpty();
        }

        scene.shows(host.attempt("put", "key", "value").output());

        scene.assertDiagnosed(host);
    }
}
