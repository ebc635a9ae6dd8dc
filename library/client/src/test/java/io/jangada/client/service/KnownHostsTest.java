// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownHostsTest {
    @Test
    void lastMembersAreKeptForALimitedNumberOfGroups(@TempDir Path directory) throws IOException {
        try (RaftHost host = RaftHost.builder(7, 1, directory).prepare()) {
            var known = new KnownHosts(host, member -> member.addresses().get(0),
                    new Warnings());
            List<Member> members = List.of(Member.of(2, "127.0.0.1:2"));
            for (long group = 0; group <= KnownHosts.GROUPS_MAX; group++) {
                known.add(group, members);
            }
            known.add(1, List.of());

            assertThat(known.directions(0).retired()).containsExactly(2L);
            assertThat(known.directions(1).retired()).isEmpty();
        }
    }
}
