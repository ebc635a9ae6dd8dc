// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.harness.FreePorts;
import io.jangada.network.Network;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.member.LocalMember;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member is ready only when another member may stop. */
@Tag("thorough")
@SuppressWarnings("NullAway.Init") // The fields are set before the tests.
class ReadyTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .build();
    @TempDir
    private Path folder;
    private ThreeMembers members;
    private int leader;
    /** The follower that loses its data. */
    private int subject;
    private int other;
    /** While this is set, the members believe that no peer is connected. A leader then changes nobody's vote. */
    private volatile boolean holdsChanges;
    /** While this is set, no member hears of a loss. A leader then ends no recovery. */
    private volatile boolean holdsReports;
    /** The ID of a member under repair whose first acknowledgement sets both of the above; 0 for none. */
    private volatile long heldAfterSnapshot;
    /** The ID of a member that does not hear from the leader that a recovery is committed; 0 for none. */
    private volatile long uninformed;
    private volatile boolean dropsProposals;
    private volatile long commitMax = Long.MAX_VALUE;
    /** The ID of a member whose messages are lost; 0 for none. */
    private volatile long silent;

    @BeforeEach
    void start() throws Exception {
        members = new ThreeMembers(folder);
        members.wire(this::wired);
        members.startAll(CorruptionConfig.DEFAULT);
        leader = IntStream.range(0, 3).filter(i -> member(i).status().isLeader()).findFirst()
                .orElseThrow();
        subject = (leader + 1) % 3;
        other = (leader + 2) % 3;
    }

    @AfterEach
    void close() {
        http.shutdownNow();
        members.close();
    }

    @Test
    void wipedMemberIsReadyOnceItVotes() throws Exception {
        members.stop(subject);
        Files.move(members.directory(subject), folder.resolve("lost"));

        assertReadyOnceItVotes();
    }

    @Test
    void memberFromAnOlderCopyIsReadyOnceItVotes() throws Exception {
        Path directory = members.directory(subject);
        members.stop(subject);
        copy(directory, folder.resolve("copy"));
        members.startAll(CorruptionConfig.DEFAULT);
        members.put(subject, KEY, KEY);
        members.stop(subject);
        Files.move(directory, folder.resolve("lost"));
        Files.move(folder.resolve("copy"), directory);

        assertReadyOnceItVotes();
    }

    /* The repair stops at each step: the member is a voter that has lost data and follows no leader, and then a learner that has caught up. */
    private void assertReadyOnceItVotes() throws Exception {
        holdsChanges = true;
        EtcdServer server = members.start(subject, CorruptionConfig.DEFAULT);
        while (!member(subject).hasLoss()) {
            members.put(leader, KEY, KEY);
        }
        assertThat(get(server, "/readyz/non_learner")).contains("does not vote yet");
        CompletableFuture<HttpResponse<String>> early = probe(server, "/readyz");

        heldAfterSnapshot = member(subject).memberId();
        holdsChanges = false;
        while (member(subject).hasLoss()) {
            members.put(leader, KEY, KEY);
        }
        members.put(subject, KEY, KEY);
        members.put(subject, KEY, KEY); // By now, the member has published its URLs.
        assertThat(early.get().statusCode()).isEqualTo(503);
        assertThat(get(server, "/readyz")).contains("[+]linearizable_read ok",
                "[-]non_learner failed: this member is a learner");
        assertThat(get(server, "/health")).contains("\"health\":\"true\"");
        assertThat(server.ready()).isNotDone();

        heldAfterSnapshot = 0;
        holdsReports = false;
        holdsChanges = false;
        server.ready().get();
        assertThat(get(server, "/readyz")).isEqualTo("ok\n");
        members.stop(other);
        members.put(subject, KEY, KEY);
    }

    @Test
    void leaderMayDieBeforeTheThirdMemberKnowsOfTheRecovery() throws Exception {
        members.stop(subject);
        Files.move(members.directory(subject), folder.resolve("lost"));
        uninformed = member(other).memberId();
        members.start(subject, CorruptionConfig.DEFAULT).ready().get();
        assertThat(member(other).status().confState().learners())
                .containsExactly(member(subject).memberId());

        silent = member(leader).memberId();
        members.stop(leader);

        while (!get(members.server(other), "/readyz").equals("ok\n")) {
            // Each probe waits for the election, up to the request timeout.
        }
        members.put(other, KEY, KEY);
    }

    @Test
    void newVoterIsReadyOnceItIsPromoted() throws Exception {
        ServerConfig config = add(false);
        holdsChanges = true;
        try (EtcdServer server = EtcdServer.start(config)) {
            while (!server.member().orElseThrow().hasPublished()) {
                members.put(leader, KEY, KEY);
            }
            assertThat(get(server, "/readyz")).contains("[+]linearizable_read ok",
                    "[-]non_learner failed: this member is a learner");
            assertThat(server.ready()).isNotDone();

            holdsChanges = false;
            server.ready().get();
            assertThat(get(server, "/readyz")).isEqualTo("ok\n");
            members.stop(other); // The new member is now needed for three of four.
            members.put(leader, KEY, KEY);
        }
    }

    @Test
    void founderIsReadyOnceTheMemberListHasItsName() throws Exception {
        members.stopAll();
        dropsProposals = true;
        for (int i = 0; i < 3; i++) {
            Files.move(members.directory(i), folder.resolve("earlier" + i));
            members.start(i, CorruptionConfig.DEFAULT);
        }

        String answer = "";
        while (!answer.contains("[+]linearizable_read ok")
                || answer.contains("does not vote yet")) {
            EtcdServer follower = members.server(IntStream.range(0, 3)
                    .filter(i -> !member(i).hasPublished()).findFirst().orElseThrow());
            answer = get(follower, "/readyz?verbose");
            answer = follower.member().orElseThrow().hasPublished() ? "" : answer;
        }

        assertThat(answer).contains("[-]non_learner failed: this member has not published");
    }

    /* As in etcd: a learner tells systemd that it has started, and fails only the check non_learner. */
    @Test
    void learnerStartsWithoutAVote() throws Exception {
        try (EtcdServer server = EtcdServer.start(add(true))) {
            server.ready().get();

            assertThat(get(server, "/readyz")).contains("[-]non_learner failed");
            assertThat(get(server, "/readyz?exclude=non_learner")).isEqualTo("ok\n");
        }
    }

    /* With such a probe, Kubernetes can start the members of a stopped cluster one after the other. */
    @Test
    void probeThatAsksForNoQuorumPassesOnTheFirstMemberThatStarts() throws Exception {
        members.stopAll();

        EtcdServer server = members.start(subject, CorruptionConfig.DEFAULT);

        assertThat(get(server, "/readyz?exclude=linearizable_read")).isEqualTo("ok\n");
    }

    /** Adds a fourth member to the cluster, and returns its configuration. */
    private ServerConfig add(boolean isLearner) throws Exception {
        String url = "http://127.0.0.1:" + FreePorts.reserve(1).get(0);
        var _ = ClusterGrpc.newBlockingStub(members.channel(leader)).memberAdd(
                MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(isLearner).build());
        return ServerConfig.builder("m3", folder.resolve("m3"))
                .listenClientUrls("http://127.0.0.1:0").advertiseClientUrls("http://127.0.0.1:1")
                .listenPeerUrls(url).initialAdvertisePeerUrls(url)
                .initialCluster("m" + leader + "=" + members.peerUrl(leader) + ",m3=" + url)
                .initialClusterState(InitialClusterState.EXISTING).heartbeatIntervalMillis(20)
                .electionTimeoutMillis(2_000).build();
    }

    private LocalMember member(int number) {
        return members.server(number).member().orElseThrow();
    }

    private String get(EtcdServer server, String path) throws Exception {
        return probe(server, path).get().body();
    }

    private CompletableFuture<HttpResponse<String>> probe(EtcdServer server, String path) {
        URI uri = URI
                .create("http://127.0.0.1:" + server.clientAddresses().get(0).getPort() + path);
        return http.sendAsync(HttpRequest.newBuilder(uri).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private Network wired(Network network) {
        return (Network) Proxy.newProxyInstance(Network.class.getClassLoader(),
                new Class<?>[]{Network.class}, (_, method, arguments) -> {
                    if (method.getName().equals("isConnected") && holdsChanges) {
                        return false;
                    }
                    if (method.getName().equals("sendNote") && holdsReports) {
                        return null;
                    }
                    if (method.getName().equals("send")) {
                        send(network, (Long) arguments[0], (Message) arguments[1]);
                        return null;
                    }
                    return method.invoke(network, arguments);
                });
    }

    private void send(Network network, long group, Message message) {
        if (message instanceof Message.AppendResponse && message.from() == heldAfterSnapshot) {
            holdsChanges = true;
            holdsReports = true;
        }
        if (message.from() != silent && !(dropsProposals && message instanceof Message.Propose)) {
            network.send(group,
                    message.to() == uninformed && silent == 0 ? lagging(message) : message);
        }
    }

    /** {@code message} with a commit index before the promotion that ends a recovery. */
    private Message lagging(Message message) {
        if (message instanceof Message.Heartbeat beat) {
            return new Message.Heartbeat(beat.from(), beat.to(), beat.term(),
                    Math.min(beat.commit(), commitMax), beat.readPosition());
        }
        if (message instanceof Message.AppendRequest append) {
            noteRecovery(append.entries());
            return new Message.AppendRequest(append.from(), append.to(), append.term(),
                    append.previous(), append.entries(), Math.min(append.commit(), commitMax));
        }
        return message;
    }

    private void noteRecovery(List<Entry> entries) {
        entries.stream()
                .filter(entry -> entry.type() != EntryType.NORMAL
                        && ConfChangeCodec.decode(entry.type(), entry.data()).orElseThrow()
                                .changes()
                                .stream().anyMatch(one -> one.type() == ConfChangeType.ADD_NODE))
                .findFirst().ifPresent(entry -> commitMax = entry.index() - 1);
    }
}
