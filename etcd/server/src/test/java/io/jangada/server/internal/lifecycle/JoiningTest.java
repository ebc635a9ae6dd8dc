// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberAddResponse;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.harness.FreePorts;
import io.jangada.harness.Polling;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.server.EtcdServer;
import io.jangada.server.OneMember;
import io.jangada.server.RebuildNeededException;
import io.jangada.server.StartException;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.ports.MemberTls;
import io.jangada.server.internal.ports.PeerInquiry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster that grows from one member and shrinks again, in this process. */
@Tag("slow")
class JoiningTest {
    private static final TcpLimits PATIENT = TcpLimits.DEFAULTS
            .withTimes(new TcpLimits.Times(60_000, 60_000, 60_000, 20, 1_000, 60_000));

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private static String freeUrl() throws Exception {
        return "http://127.0.0.1:" + FreePorts.reserve(1).get(0);
    }

    private ServerConfig.Builder config(String name, String peerUrl) throws Exception {
        String clientUrl = freeUrl();
        return ServerConfig.builder(name, folder.resolve(name))
                .listenClientUrls(clientUrl).advertiseClientUrls(clientUrl)
                .listenPeerUrls(peerUrl).initialAdvertisePeerUrls(peerUrl)
                .electionTimeoutMillis(5_000);
    }

    /**
     * Waits until all members vote. A new voter starts as a learner, and until it votes, the cluster does not survive the loss of another
     * member.
     */
    private static void awaitVotes(EtcdServer server, int count) {
        Polling.until(() -> count + " voters: " + states(server), Polling.PATIENCE,
                () -> OneMember.inside(server).status().confState().voters().size() >= count);
    }

    /** Like {@code event.get()}, but a wait that hangs fails with the states of {@code members}. */
    private static void await(Future<?> event, EtcdServer... members) throws Exception {
        Polling.until(() -> "a start or a stop: " + states(members), Polling.PATIENCE,
                event::isDone);
        event.get();
    }

    private static String states(EtcdServer... members) {
        return Stream.of(members).map(OneMember::describe)
                .collect(Collectors.joining("\n", "\n", ""));
    }

    private static boolean hasAnswerOf(EtcdServer member, EtcdServer peer) {
        return TestHooks.hasAnswerOf(OneMember.inside(member).node(),
                OneMember.inside(peer).memberId());
    }

    private static ServerConfig joining(ServerConfig.Builder config, String cluster)
            throws Exception {
        return config.initialCluster(cluster).initialClusterState(InitialClusterState.EXISTING)
                .build();
    }

    /** Runs a first start until the member knows its ID. The member asks the others once, and waits for their answers. */
    private static void begin(ServerConfig config) throws Exception {
        TcpRuntime runtime = TcpRuntime.standalone();
        try {
            DataDirectory.open(config.dataDir(), new FirstStart(config,
                    new PeerInquiry(new MemberTls(config, runtime.blocking()).peers(), PATIENT,
                            runtime),
                    new Joining.Patience(Duration.ZERO, Duration.ofMinutes(1)))).close();
        } finally {
            runtime.shutdown();
        }
    }

    @Test
    void addedMemberLearnsItsIdAndRemovedMemberStops() throws Exception {
        String first = freeUrl();
        String second = freeUrl();
        String cluster = "one=" + first + ",two=" + second;
        try (OneMember one = OneMember.start(config("one", first).build())) {
            var members = ClusterGrpc.newBlockingStub(one.channel());
            assertThatThrownBy(() -> begin(joining(config("two", second), cluster)))
                    .isInstanceOf(StartException.class)
                    .hasMessageStartingWith("cannot join: " + first.replace("http://", ""));

            MemberAddResponse added = members
                    .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(second).build());
            assertThat(added.getMember().getPeerURLsList()).containsExactly(second);
            assertThat(added.getMembersCount()).isEqualTo(2);
            try (EtcdServer two = EtcdServer.start(joining(config("two", second), cluster))) {
                two.ready().get();
            }
            try (EtcdServer two = EtcdServer.start(joining(config("two", second), cluster))) {
                two.ready().get();
                List<Member> now = members.memberList(
                        MemberListRequest.newBuilder().setLinearizable(true).build())
                        .getMembersList();
                assertThat(now.stream().map(Member::getName)).containsExactlyInAnyOrder("one",
                        "two");

                var left = members.memberRemove(MemberRemoveRequest.newBuilder()
                        .setID(added.getMember().getID()).build());
                assertThat(left.getMembersList()).extracting(Member::getName)
                        .containsExactly("one");
                two.stopped().get();
            }
        }
    }

    /** The member starts again as the only member, and then hears of the others. */
    @Tag("thorough")
    @Test
    void firstMemberCanRejoinAfterItLostItsData() throws Exception {
        List<String> urls = List.of(freeUrl(), freeUrl(), freeUrl());
        ByteString key = ByteString.copyFromUtf8("k");
        List<EtcdServer> others = new ArrayList<>();
        try {
            try (OneMember one = OneMember.start(config("one", urls.get(0)).build())) {
                for (int i = 1; i < urls.size(); i++) {
                    var _ = ClusterGrpc.newBlockingStub(one.channel()).memberAdd(
                            MemberAddRequest.newBuilder().addPeerURLs(urls.get(i)).build());
                    String name = "m" + i;
                    others.add(EtcdServer.start(joining(config(name, urls.get(i)),
                            "one=" + urls.get(0) + "," + name + "=" + urls.get(i))));
                    others.getLast().ready().get();
                }
                awaitVotes(others.getLast(), urls.size());
                var _ = KVGrpc.newBlockingStub(one.channel())
                        .put(PutRequest.newBuilder().setKey(key).setValue(key).build());
            }
            Files.move(folder.resolve("one"), folder.resolve("lost"));
            ServerConfig config = config("one", urls.get(0)).build();
            try (EtcdServer alone = EtcdServer.start(config)) {
                assertThatThrownBy(() -> alone.stopped().get())
                        .hasCauseInstanceOf(RebuildNeededException.class)
                        .hasMessageContaining("the cluster has continued without it");
            }
            try (OneMember one = OneMember.start(config)) {
                assertThat(KVGrpc.newBlockingStub(one.channel())
                        .range(RangeRequest.newBuilder().setKey(key).build()).getKvsList())
                        .hasSize(1);
            }
            assertThat(others).noneMatch(other -> other.stopped().isDone());
        } finally {
            others.forEach(EtcdServer::close);
        }
    }

    /** Two founders have begun without founder 2. It then begins the cluster again with the other two, whose volumes are missing. */
    @Tag("thorough")
    @Test
    void memberWithAnotherHistoryThanTheLeaderStopsAndKeepsItsData() throws Exception {
        List<String> urls = List.of(freeUrl(), freeUrl(), freeUrl());
        String cluster = "m0=%s,m1=%s,m2=%s".formatted(urls.toArray());
        List<ServerConfig> founders = new ArrayList<>();
        for (int i = 0; i < urls.size(); i++) {
            founders.add(config("m" + i, urls.get(i)).initialCluster(cluster).build());
        }
        try (EtcdServer zero = EtcdServer.start(founders.get(0));
                EtcdServer one = EtcdServer.start(founders.get(1))) {
            for (EtcdServer member : List.of(zero, one)) {
                GroupInternals.of(OneMember.inside(member).node()).waiveMissingFounders();
            }
            await(zero.ready(), zero, one);
            await(one.ready(), zero, one);
        }
        Files.move(folder.resolve("m0"), folder.resolve("volume0"));
        Files.move(folder.resolve("m1"), folder.resolve("volume1"));

        try (EtcdServer one = EtcdServer.start(founders.get(1));
                EtcdServer two = EtcdServer.start(founders.get(2))) {
            try (EtcdServer empty = EtcdServer.start(founders.get(0))) {
                for (EtcdServer member : List.of(empty, one, two)) {
                    await(member.ready(), empty, one, two);
                }
                // Ready takes only a majority. If member 1 had not met this directory, it would believe the volume, and stop too.
                Polling.until(() -> "member 1 to record member 0: " + states(empty, one, two),
                        Polling.PATIENCE, () -> hasAnswerOf(empty, one));
            }
            Files.move(folder.resolve("m0"), folder.resolve("empty"));
            Files.move(folder.resolve("volume0"), folder.resolve("m0"));
            for (int start = 0; start < 2; start++) {
                try (EtcdServer mounted = EtcdServer.start(founders.get(0))) {
                    assertThatThrownBy(() -> await(mounted.stopped(), mounted, one, two))
                            .hasCauseInstanceOf(StartException.class)
                            .hasMessageContaining("may have another history");
                }
            }
            assertThat(folder.resolve("m0/member/db.corrupt")).doesNotExist();
            assertThat(List.of(one, two)).as(() -> states(one, two))
                    .noneMatch(other -> other.stopped().isDone());

            Files.move(folder.resolve("m0"), folder.resolve("kept"));
            try (EtcdServer advised = EtcdServer.start(founders.get(0))) {
                await(advised.ready(), advised, one, two);
            }
        }
    }

    /** A client repeats this call. If the first call still waited for the learner, the second one would find no learner to promote. */
    @Test
    void promotionOfAnUnreachableLearnerFailsAtOnce() throws Exception {
        try (OneMember one = OneMember.start(config("one", freeUrl())
                .electionTimeoutMillis(30_000).build())) {
            var members = ClusterGrpc.newBlockingStub(one.channel()).withDeadlineAfter(60,
                    TimeUnit.SECONDS);
            long learner = members.memberAdd(MemberAddRequest.newBuilder()
                    .addPeerURLs(freeUrl()).setIsLearner(true).build()).getMember().getID();
            MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(learner)
                    .build();
            assertThatThrownBy(() -> members.memberPromote(promote))
                    .hasMessageContaining("learner member which is in sync with leader");
        }
    }

    /** The member has no state yet when its first calls arrive. Without a check it would forward them, as a voter does. */
    @Test
    void learnerRefusesAPutThatArrivedDuringItsStart() throws Exception {
        String first = freeUrl();
        String second = freeUrl();
        try (OneMember one = OneMember.start(config("one", first).build())) {
            var _ = ClusterGrpc.newBlockingStub(one.channel()).memberAdd(MemberAddRequest
                    .newBuilder().addPeerURLs(second).setIsLearner(true).build());
            try (EtcdServer learner = EtcdServer.start(joining(config("two", second),
                    "one=" + first + ",two=" + second))) {
                ManagedChannel channel = NettyChannelBuilder
                        .forAddress("127.0.0.1", learner.clientAddresses().get(0).getPort())
                        .usePlaintext().build();
                PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))
                        .build();
                assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).put(put))
                        .hasMessageContaining("rpc not supported for learner");
                channel.shutdownNow();
            }
        }
    }

    /**
     * The member has lost its data, and its --initial-cluster names members that were added later. So it would compute a cluster ID and
     * member IDs that nobody else has.
     */
    @Test
    void memberThatWouldFormASecondClusterIsRefused() throws Exception {
        String first = freeUrl();
        String second = freeUrl();
        try (OneMember one = OneMember.start(config("one", first).build())) {
            long cluster = ClusterGrpc.newBlockingStub(one.channel())
                    .memberList(MemberListRequest.getDefaultInstance()).getHeader().getClusterId();
            ServerConfig begins = config("two", second)
                    .initialCluster("one=" + first + ",two=" + second).build();
            assertThatThrownBy(() -> begin(begins)).isInstanceOf(StartException.class)
                    .hasMessageStartingWith("the member at " + first.replace("http://", "")
                            + " belongs to cluster " + Long.toHexString(cluster))
                    .hasMessageEndingWith("start with --initial-cluster-state existing");
        }
        assertThat(folder.resolve("two/member/identity")).doesNotExist();
    }

    /**
     * A member was removed, and a new one starts at its address before it is added. One peer is behind, and still lists the removed member.
     * Three clusters of one with the same ID stand for the peers.
     */
    @Test
    void memberTakesNoIdThatMostPeersDoNotList() throws Exception {
        List<String> urls = List.of(freeUrl(), freeUrl(), freeUrl());
        String own = freeUrl();
        List<OneMember> peers = new ArrayList<>();
        try {
            for (String url : urls) {
                peers.add(OneMember.start(config("m" + peers.size(), url)
                        .initialAdvertisePeerUrls(urls.get(0)).build()));
            }
            long listed = ClusterGrpc.newBlockingStub(peers.get(0).channel())
                    .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(own).build()).getMember()
                    .getID();
            String two = "new=" + own + ",m0=" + urls.get(0) + ",m1=" + urls.get(1);

            assertThatThrownBy(() -> begin(joining(config("new", own), two + ",m2=" + urls.get(2))))
                    .isInstanceOf(StartException.class).hasMessageContaining("the others disagree");

            // One peer that has not heard of a new member does not keep it out.
            begin(joining(config("new", own), two));
            assertThat(DataDirectory.read(folder.resolve("new")).memberId()).isEqualTo(listed);
        } finally {
            for (OneMember peer : peers) {
                peer.close();
            }
        }
    }

    @Test
    void joiningWithoutAnotherMemberToAskIsRefused() {
        assertThatThrownBy(() -> {
            String own = freeUrl();
            var _ = EtcdServer.start(joining(config("two", own), "two=" + own));
        }).isInstanceOf(StartException.class).hasMessageContaining("names no other member to ask");
        assertThat(folder).isEmptyDirectory();
    }
}
