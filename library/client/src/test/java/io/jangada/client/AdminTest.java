// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Placement;
import io.jangada.client.service.AdminAccess;
import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsClient;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Who may administer a host, and what the calls do. */
@Tag("thorough")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AdminTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void everyCallWorksThroughOneSeed() throws Exception {
        for (long id = 1; id <= 4; id++) {
            hosts.open(id, it -> it.admin(AdminAccess.loopback().withExportDirectory(directory)));
        }
        List<TestHosts.Group> groups = hosts.begin(1, 2);
        TestHosts.applied(hosts.client().call(1, ADD));
        AdminClient admin = hosts.client().admin();

        assertThat(admin.addLearner(1, join(3)).learners()).containsExactly(3L);
        assertThat(admin.addVoter(1, hosts.get(3).member()).voters()).containsExactly(1L, 2L, 3L);
        admin.transferLeadership(1, 3);
        admin.transferLeadership(1, 3);
        assertThat(admin.show(1).leader(1).orElseThrow().status().memberId()).isEqualTo(3);
        assertThat(admin.move(1, 3, join(4)).voters()).containsExactly(1L, 2L, 4L);
        assertThat(admin.compare(1).checksums()).containsOnlyKeys(1L, 2L, 4L);
        groups.getLast().node()
                .read(Consistency.LINEARIZABLE, () -> groups.getLast().counter().apply(ADD)).join();
        assertThat(admin.compare(1).differing()).containsExactly(2L);
        assertThat(admin.takeSnapshot(1, 4).confState().voters()).contains(4L);
        assertThat(admin.export(1, 4, "backup").last().index()).isPositive();
        assertThat(directory.resolve("backup")).isNotEmptyFile();
        assertThat(admin.remove(1, 2).voters()).containsExactly(1L, 4L);
        Member renamed = Member.of(4,
                "localhost:" + hosts.get(4).member().addresses().get(0).port());
        var unanswered = new AdminCall(AdminCall.Verb.ADD_VOTER, 0, List.of(renamed), "",
                TestHosts.LONG);
        assertThat(AdminClient.made(unanswered, 1, admin.show(1))).as("another address").isEmpty();
        admin.update(1, renamed);
        GroupSurvey survey;
        do { // The leader may have changed, and not have applied the update yet.
            survey = admin.show(1);
        } while (AdminClient.made(unanswered, 1, survey).isEmpty());
        assertThat(survey.addresses(1, 4)).isEqualTo(renamed.addresses());

        assertThatThrownBy(() -> admin.remove(1, 9)).hasMessageContaining("unknown member")
                .isInstanceOfSatisfying(AdminException.class,
                        failed -> assertThat(failed.isInDoubt()).isFalse());
        assertThatThrownBy(() -> admin.transferLeadership(1, 9))
                .hasMessageContaining("member 9, because it is not a voter");
        assertThatThrownBy(() -> admin.show(2))
                .hasMessageContaining("no known host has started group 2");
        for (String name : List.of("../up", "/absolute", "", "backup.part", "x".repeat(129))) {
            assertThatThrownBy(() -> admin.export(1, 4, name))
                    .hasMessageContaining("must have 1 to 128");
        }
    }

    @Test
    void listHasAllPagesAndTheHostsThatDoNotAnswer() throws Exception {
        RaftHost host = hosts.open(1, it -> it.admin(AdminAccess.loopback()).messageBytesMax(100))
                .host();
        Member other = hosts.open(2, it -> it).member();
        for (long group = -1; group < AdminAnswers.PAGE_GROUPS_MAX; group++) {
            host.start(GroupConfig
                    .builder(group, GroupStart.NEW, List.of(hosts.get(1).member(), other)).build(),
                    new MemoryStateMachine<>(new Counter()));
        }

        GroupSurvey survey = hosts.client().admin().list();

        assertThat(survey.groups()).hasSize(AdminAnswers.PAGE_GROUPS_MAX + 1)
                .isEqualTo(host.startedGroups());
        assertThat(survey.members(7).get(0).problems()).map(GroupProblem::kind)
                .contains(GroupProblem.NO_LEADER);
        assertThat(survey.unanswered()).containsOnlyKeys(hosts.get(2).relay().address());
    }

    @Test
    void showFindsAnotherGenerationThatTheSeedDoesNotName() throws Exception {
        RaftHost first = hosts.open(1, it -> it.admin(AdminAccess.loopback())).host();
        Member second = hosts.open(2, it -> it.admin(AdminAccess.loopback())).member();
        hosts.begin(1, 2);
        first.create(GroupConfig.builder(2, GroupStart.NEW, List.of(hosts.get(1).member())).build(),
                1);
        hosts.begin(2, 1);
        hosts.start(2, GroupConfig.builder(2, GroupStart.NEW, List.of(second)));

        assertThat(hosts.client().admin().show(2).problems(2)).map(GroupProblem::kind)
                .contains(GroupProblem.GENERATIONS_DIFFER);
    }

    @Test
    void changeGoesThroughAFollowerIfTheLeadersHostRefusesTheCaller() throws Exception {
        hosts.open(2, it -> it.admin(AdminAccess.loopback()));
        RaftNode<?> leader = hosts.begin(1, 1).get(0).node();
        leader.readIndex().join();
        assertThat(leader.membership().addLearner(join(2)).join())
                .isInstanceOf(ChangeResult.Done.class);
        AdminClient admin = hosts.client(hosts.get(2).relay().address(), it -> it).admin();

        assertThat(admin.update(1, hosts.get(2).member()).learners()).containsExactly(2L);

        GroupSurvey survey = admin.show(1);
        assertThat(survey.leaderId(1)).isOne();
        assertThat(survey.survivableFailures(1)).isEmpty();
    }

    @Test
    void administrationIsOffByDefault() throws IOException {
        hosts.begin(1, 1);
        RawClient raw = hosts.closing(new RawClient(hosts.get(1).service().address())).greet();

        assertEachIsDenied(hosts.client(), "administration is off");
        assertThat(raw.send(new ClientMessage.Request(1, 1, 0, call(AdminCall.Verb.SHOW))).reply()
                .placement()).isEqualTo(Placement.NONE);
    }

    @Test
    void onlyNamedCertificatesAdminister() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        PeerTls own = authority.mutual("host", "127.0.0.1");
        AdminAccess access = AdminAccess.certificates(Set.of("operator"))
                .withExportDirectory(directory);
        hosts.open(1, it -> it.tls(own).admin(access));
        hosts.begin(1, 1);

        assertEachIsDenied(client(authority, "app"), "may not administer");
        assertThat(client(authority, "operator").admin().list().groups()).containsExactly(1L);
        assertThatIllegalArgumentException().isThrownBy(() -> hosts.open(2, it -> it.admin(access)))
                .withMessageContaining("does not require them");
    }

    private void assertEachIsDenied(RaftClient client, String why) {
        assertThat(TestHosts.applied(client.call(1, ADD))).isOne();
        for (AdminCall.Verb verb : AdminCall.Verb.values()) {
            assertThat(client.ask(hosts.get(1).service().address(), 1, call(verb), TestHosts.LONG)
                    .join()).asString().contains("DENIED", why);
        }
        assertThatThrownBy(client.admin()::list).isInstanceOfSatisfying(AdminException.class,
                failed -> assertThat(failed.isDenied()).isTrue());
        assertThat(hosts.get(1).host().node(1).orElseThrow().status().confState())
                .isEqualTo(ConfState.ofVoters(List.of(1L)));
        assertThat(directory.resolve("stolen")).doesNotExist();
    }

    private static Operation call(AdminCall.Verb verb) {
        return new AdminCall(verb, 1, List.of(new Member(9, List.of())), "stolen",
                Duration.ofSeconds(1)).operation();
    }

    private RaftClient client(TestAuthority authority, String name) throws IOException {
        PeerTls files = authority.mutual(name);
        var tls = new TlsClient(Optional.of(authority.file()),
                Optional.of(new KeyFiles(files.certificateFile(), files.keyFile())),
                TlsClient.Trust.AUTHORITIES);
        return hosts.client(hosts.get(1).service().address(), it -> it.tls(tls));
    }

    private Member join(long id) throws IOException {
        hosts.start(id, GroupConfig.builder(1, GroupStart.JOIN,
                List.of(hosts.get(1).member(), hosts.get(id).member())));
        return hosts.get(id).member();
    }
}
