// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.demo.DemoMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members whose whole configuration is in etcd's file. The file is aligned with tabs, and its token looks like a date. */
@Tag("thorough")
@Tag("program")
class ConfigFileIT {
    @Test
    void threeMembersFindEachOtherInAnotherCluster(@TempDir Path folder) throws Exception {
        List<MemberProcess> members = new ArrayList<>();
        try (Cluster registry = new Cluster(1, folder.resolve("registry")).start()) {
            assertThat(Program.here("put", "/_etcd/registry/2026-03-01/_config/size", "3",
                    "--command-timeout=60s", "--endpoints", registry.endpoints()).exitCode())
                    .isZero();
            for (String name : List.of("m1", "m2", "m3")) {
                members.add(start(name, registry.endpoints(), folder));
            }
            for (MemberProcess member : members) {
                Cluster.await("a leader for " + member.clientEndpoint(), 120,
                        () -> member.status().filter(s -> s.getLeader() != 0).isPresent());
                assertThat(Program
                        .here("member", "list", "--command-timeout=60s", "--endpoints",
                                member.clientEndpoint())
                        .output().lines()).hasSize(3);
            }
        } finally {
            members.forEach(MemberProcess::close);
        }
    }

    private static MemberProcess start(String name, String registry, Path folder)
            throws IOException {
        DemoMember.Address address = Cluster.freeAddress(name);
        Path file = Files.writeString(folder.resolve(name + ".yml"), """
                name:\t%s
                data-dir:\t%s
                listen-client-urls:\thttp://%4$s
                advertise-client-urls:\thttp://%4$s
                listen-peer-urls:\t%5$s
                initial-advertise-peer-urls:\t%5$s
                discovery-config:
                  token:\t2026-03-01
                  client:
                    endpoints:\t[http://%3$s]
                """.formatted(name, folder.resolve(name), registry, address.clientEndpoint(),
                address.peerUrl()));
        MemberProcess member = MemberProcess.of(address, List.of(address), folder,
                List.of("--config-file", file.toString()), Transport.PLAIN);
        member.start();
        return member;
    }
}
