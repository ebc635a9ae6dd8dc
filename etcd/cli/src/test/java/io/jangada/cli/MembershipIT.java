// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.cli.demo.DemoMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes of membership with etcd's own command line, while clients write. */
@Tag("thorough")
@Tag("program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MembershipIT {
    private static final String NOT_IN_SYNC = "can only promote a learner member which is in sync with leader";

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set in start().
    private Cluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        assumeTrue(Program.hasEtcdctl(), "needs etcdctl (Debian: etcd-client)");
        cluster = new Cluster(3, folder, Cluster.STEADY).start();
    }

    /** The new member gets its state by a snapshot, which must not swallow its question for the others' hashes. */
    @Test
    void newMemberComparesItsDataBeforeItServes(@TempDir Path folder) throws Exception {
        try (Cluster small = new Cluster(1, folder).start()) {
            DemoMember.Address address = Cluster.freeAddress("m2");
            etcdctl(small.endpoints(), "member", "add", "m2", "--learner",
                    "--peer-urls=" + address.peerUrl());
            MemberProcess learner = small.join(address, MemberProcess.JAVA_OPTIONS,
                    "--initial-corrupt-check");
            Cluster.await("the learner to be ready", 120, learner::isReady);
            assertThat(learner.logged()).contains("initial corruption checking passed");
        }
    }

    @Test
    void learnerIsAddedPromotedMovedAndRemoved() throws Exception {
        cluster.awaitReady();
        try (var writers = new Writers(cluster.members(), 2)) {
            writers.awaitMore(100);
            Map.Entry<String, String> written = writers.acknowledged().entrySet().iterator()
                    .next();
            String there = cluster.endpoints();
            String unused = Cluster.freeAddress("m5").peerUrl();
            DemoMember.Address address = Cluster.freeAddress("m4");
            String added = etcdctl(there, "member", "add", "m4", "--learner",
                    "--peer-urls=" + address.peerUrl());
            assertThat(added).contains("added to cluster")
                    .contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
            String id = added.replaceAll("(?s)Member +([0-9a-f]+) added.*", "$1");
            awaitLine(there, id, ".* unstarted, .* true");
            assertRefused("etcdserver: too many learner members in cluster", there, "member",
                    "add", "m5", "--learner", "--peer-urls=" + unused);
            assertRefused("etcdserver: Peer URLs already exists", there, "member", "add", "m5",
                    "--peer-urls=" + unused + "," + address.peerUrl());
            assertRefused(NOT_IN_SYNC, there, "member", "promote", id);

            MemberProcess learner = join(address);
            awaitLine(there, id, ".* started, m4, .*");
            Cluster.await("the learner to be ready", 120, learner::isReady);
            String at = learner.clientEndpoint();
            assertRefused("etcdserver: rpc not supported for learner", at, "put", "k", "v");
            assertRefused("etcdserver: rpc not supported for learner", at, "get", "k");
            assertThat(etcdctl(at, "get", "--consistency=s", written.getKey()))
                    .isEqualTo(written.getKey() + "\n" + written.getValue() + "\n");

            Cluster.await("the learner to be promoted", 120, () -> isPromoted(there, id));
            awaitLine(there, id, ".* false");
            assertRefused("etcdserver: can only promote a learner member", there, "member",
                    "promote", id);
            Cluster.await("the member to know that it votes", 120,
                    () -> Program.etcdctl(at, "put", "k", "v").exitCode() == 0);

            etcdctl(there, "member", "update", id,
                    "--peer-urls=" + address.peerUrl() + "," + unused);
            awaitLine(there, id, ".*" + unused + ",.*");

            assertRefused("etcdserver: member not found", there, "member", "remove", "1234");
            assertThat(etcdctl(there, "member", "remove", id)).contains("removed from cluster");
            assertThat(learner.awaitExit()).isZero();
            assertThat(learner.logged()).contains("has been permanently removed");
            awaitLine(there, id, "");
            learner.start();
            assertThat(learner.awaitExit()).as("a removed member does not start again").isNotZero();
            assertThat(learner.logged().lines()).as("for Bitnami's script, in both runs")
                    .filteredOn(line -> line
                            .contains("the member has been permanently removed from the cluster"))
                    .hasSize(2);
            cluster.forget(learner);
            writers.awaitMore(100);
            writers.stop();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    @Test
    void everyMemberIsReplacedUnderLoad() throws Exception {
        cluster.awaitReady();
        try (var writers = new Writers(cluster.members(), 4)) {
            writers.awaitMore(500);
            List<MemberProcess> first = List.copyOf(cluster.members());
            for (int i = 0; i < first.size(); i++) {
                DemoMember.Address address = Cluster.freeAddress("n" + i);
                String added = etcdctl(cluster.endpoints(), "member", "add", address.name(),
                        "--peer-urls=" + address.peerUrl());
                String id = added.replaceAll("(?s)Member +([0-9a-f]+) added.*", "$1");
                MemberProcess joined = join(address);
                Cluster.await("the new member to vote, and to serve", 120,
                        () -> votes(cluster, id) && joined.status().isPresent());
                MemberProcess old = first.get(i);
                etcdctl(joined.clientEndpoint(), "member", "remove",
                        Long.toHexString(old.id()));
                assertThat(old.awaitExit()).isZero();
                cluster.forget(old);
                writers.awaitMore(300);
            }
            writers.stop();
            assertThat(cluster.members()).doesNotContainAnyElementsOf(first).hasSize(3);
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    private MemberProcess join(DemoMember.Address address) throws IOException {
        return cluster.join(address, MemberProcess.JAVA_OPTIONS, Cluster.STEADY);
    }

    /* The learner may be behind at any moment, because the writers continue. */
    private static boolean isPromoted(String endpoints, String id) {
        Program.Result answer = Program.etcdctl(endpoints, "member", "promote", id);
        assertThat(answer.output()).containsAnyOf("promoted in cluster", NOT_IN_SYNC);
        return answer.exitCode() == 0;
    }

    private static boolean votes(Cluster cluster, String id) {
        return cluster.members().stream().anyMatch(
                member -> member.logged().contains(
                        "has caught up and votes\",\"member\":\"" + id));
    }

    /**
     * Waits until the member list shows {@code id} with {@code pattern}. The member that answers may be behind the leader, which made the
     * change.
     */
    private static void awaitLine(String endpoints, String id, String pattern) {
        Cluster.await("a member like \"" + pattern + "\"", 120,
                () -> etcdctl(endpoints, "member", "list").lines()
                        .filter(line -> line.startsWith(id)).findAny().orElse("")
                        .matches(pattern));
    }

    private static void assertRefused(String text, String endpoints, String... arguments) {
        Program.Result refused = Program.etcdctl(endpoints, arguments);
        assertThat(refused.output()).contains(text);
        assertThat(refused.exitCode()).isNotZero();
    }

    private static String etcdctl(String endpoints, String... arguments) {
        Program.Result result = Program.etcdctl(endpoints, arguments);
        assertThat(result.exitCode()).as("etcdctl %s: %s", List.of(arguments), result.output())
                .isZero();
        return result.output();
    }
}
