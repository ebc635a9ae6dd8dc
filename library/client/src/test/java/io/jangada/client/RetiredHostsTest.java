// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.service.AdminAccess;
import io.jangada.harness.Polling;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A host that is gone for good does not hide that a group does not exist. A host that is only down makes no group vanish. */
@Tag("thorough")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RetiredHostsTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void hostIsRetiredOnceItHasLeftAllGroupsUnlessItIsASeed() throws Exception {
        RaftClient client = twoHosts();
        client.admin().addLearner(1, join(1));
        hosts.get(2).kill();

        assertUnavailable(client, 9);
        assertThatThrownBy(() -> client.admin().show(9)).hasMessageContaining("may be on a host");

        client.admin().remove(1, 2);

        awaitNoSuchGroup(client);
        awaitNoSuchGroup(hosts.client());
        assertThatThrownBy(() -> client.admin().show(9))
                .hasMessage("no known host has started group 9");
        assertUnavailable(hosts.closing(RaftClient.builder(TestHosts.CLUSTER,
                List.of(hosts.get(1).relay().address(), hosts.get(2).relay().address())).open()),
                9);
    }

    @Test
    void groupsThatWereLastSeenOnAHostThatIsDownStillExist() throws Exception {
        RaftClient client = twoHosts();
        hosts.begin(2, 1);
        client.admin().move(2, 1, join(2));
        destroyOnFirstHost(2);
        hosts.start(2, GroupConfig.builder(3, GroupStart.NEW, List.of(hosts.get(2).member())));
        awaitNoSuchGroup(client);
        TestHosts.applied(client.call(3, TestHosts.ADD));
        assertThat(client.admin().show(2).leaderId(2)).isEqualTo(2);

        hosts.get(2).kill();

        awaitNoSuchGroup(client);
        assertUnavailable(client, 2); // Only the service knows where this group was.
        assertUnavailable(client, 3); // Only the client knows.
        assertThatThrownBy(() -> client.admin().show(2)).hasMessageContaining("may be on a host");
    }

    private RaftClient twoHosts() throws IOException {
        hosts.open(1, it -> it.admin(AdminAccess.loopback()));
        hosts.open(2, it -> it.admin(AdminAccess.loopback()));
        hosts.begin(1, 1);
        return hosts.client();
    }

    private Member join(long group) throws IOException {
        Member second = hosts.get(2).member();
        hosts.start(2, GroupConfig.builder(group, GroupStart.JOIN,
                List.of(hosts.get(1).member(), second)));
        return second;
    }

    private void destroyOnFirstHost(long group) throws IOException {
        hosts.get(1).host().stop(group).join();
        hosts.get(1).host().destroy(group);
    }

    private static void awaitNoSuchGroup(RaftClient client) {
        Polling.until(() -> "no such group", Polling.PATIENCE,
                () -> refusal(client, 9) == Refusal.NO_SUCH_GROUP);
    }

    private static void assertUnavailable(RaftClient client, long group) {
        assertThat(refusal(client, group)).isEqualTo(Refusal.UNAVAILABLE);
    }

    private static Refusal refusal(RaftClient client, long group) {
        return ((ReadAnswer.Refused) client
                .read(group, Consistency.LINEARIZABLE, Bytes.EMPTY, Duration.ofMillis(200)).join())
                .reason();
    }
}
