// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.cli.demo.DemoMember;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replacement of a member that is permanently lost, with etcd's own command line. */
@Tag("thorough")
@Tag("program")
class DeadMemberIT {
    @Test
    void deadMemberIsReplacedByAddingTheNewOneFirst(@TempDir Path folder) throws Exception {
        assumeTrue(Program.hasEtcdctl(), "needs etcdctl (Debian: etcd-client)");
        try (Cluster cluster = new Cluster(4, folder, Cluster.STEADY).start()) {
            cluster.awaitReady();
            MemberProcess dead = cluster.members().getLast();
            String id = Long.toHexString(dead.id());
            cluster.forget(dead);
            cluster.awaitLeader();
            DemoMember.Address address = Cluster.freeAddress("m5");
            Program.Result added = etcdctl(cluster, "member", "add", "m5",
                    "--peer-urls=" + address.peerUrl());
            assertThat(added.output()).contains("added to cluster");
            String votes = "has caught up and votes\",\"member\":\""
                    + added.output().replaceAll("(?s)Member +([0-9a-f]+) added.*", "$1");
            cluster.join(address);
            Cluster.await("the new member to vote", 60, () -> cluster.members().stream()
                    .anyMatch(member -> member.logged().contains(votes)));
            assertThat(etcdctl(cluster, "member", "remove", id).output())
                    .contains("removed from cluster");
            assertThat(etcdctl(cluster, "put", "k", "v").exitCode()).isZero();
        }
    }

    private static Program.Result etcdctl(Cluster cluster, String... arguments) {
        return Program.etcdctl(cluster.endpoints(), arguments);
    }
}
