// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.applied;
import static io.jangada.client.TestHosts.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.client.service.ClientService;
import io.jangada.harness.FreePorts;
import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsClient;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ReadResult;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The handshake, the limits, and bad input. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ClientServiceTest {
    private static final Consistency NEVER = Consistency.atLeast(1_000);

    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void anotherClusterOrVersionIsRejected() throws IOException {
        HostPort address = hosts.open(1, it -> it).service().address();

        assertRefused(hosts.closing(RaftClient.builder(8, List.of(address)).open()).call(1, ADD),
                Refusal.REJECTED, "cluster 7, not 8");
        assertRejected(raw().send(new ClientMessage.Hello(4, 5, 7)),
                "versions 2 to 3, but the client supports 4 to 5; upgrade the host");
        assertRejected(raw().send(new ClientMessage.Hello(1, 1, 7)),
                "versions 2 to 3, but the client supports 1 to 1; upgrade the client");
    }

    @Test
    void badFramesCloseOnlyTheirConnection() throws IOException {
        hosts.begin(1, 1);
        byte[] damaged = raw().encode(new ClientMessage.Hello(1, 1, 7));
        damaged[damaged.length - 1] ^= 1;

        assertRejected(raw().send(damaged), "wrong checksum");
        assertRejected(raw().send(new byte[4]), "too short to have a checksum");
        assertRejected(raw().send(new byte[]{0, 0, 0, 4, 0, 0, 0, 0}),
                "unknown or malformed message");
        assertRejected(raw().send(Bytes.utf8("GET / HTTP/1.1\r\n").toByteArray()),
                "exceeds 1049600");
        assertRejected(raw().send(read(NEVER, ADD)), "unexpected Request message");
        assertThat(applied(hosts.client().call(1, ADD))).isOne();
    }

    @Test
    void longMessagesAndFailingQueriesEndOnlyTheirRequest() throws IOException {
        Member member = hosts.open(1, it -> it.messageBytesMax(100)).member();
        hosts.start(1, GroupConfig.builder(1, GroupStart.NEW, List.of(member))
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(120)));
        RaftClient client = hosts.client();

        assertRefused(client.call(1, Bytes.wrap(new byte[101])), Refusal.INVALID,
                "101 bytes, but the host's messageBytesMax is 100");
        assertRefused(client.call(1, Bytes.wrap(new byte[100])), Refusal.INVALID,
                "133 bytes including its session header, but the group's limit is 120");
        assertThat(client.read(1, Consistency.LINEARIZABLE, Bytes.utf8("101")).join()).asString()
                .contains("INVALID", "101 bytes");
        assertThat(client.read(1, Consistency.LINEARIZABLE, Bytes.utf8("throw")).join()).asString()
                .contains("INVALID", "no such query");
        assertThat(client.call(1, Bytes.utf8("101")).join()).isInstanceOf(CallResult.Unknown.class)
                .asString().contains("was applied");
        assertThat(applied(client.call(1, ADD))).isEqualTo(2);
    }

    @Test
    void openCallsAreLimitedAtBothEnds() throws IOException {
        HostPort address = hosts.open(1, it -> it.openCallsMax(1)).service().address();
        hosts.begin(1, 1);
        RaftClient client = hosts.client(address, it -> it.openCallsMax(1));
        applied(client.call(1, ADD));
        var open = client.read(1, NEVER, ADD);

        assertRefused(client.call(1, ADD), Refusal.OVERLOADED, "limit of 1 ");
        assertThat(open).isNotDone();
        assertThat(raw().greet().send(read(NEVER, ADD)).send(read(NEVER, ADD)).reply()).asString()
                .contains("REFUSED", "limit of 1 ");
    }

    @Test
    void connectionBeyondTheLimitIsClosed() throws IOException {
        hosts.open(1, it -> it.connectionsMax(1));
        raw().greet();

        assertThat(raw().next()).isEmpty();
    }

    @Test
    void oneConnectionCannotTakeAllMemoryForRequests() throws IOException {
        hosts.begin(1, 1);
        RawClient greedy = raw().greet();
        byte[] request = greedy.encode(read(NEVER, Bytes.wrap(new byte[1 << 20])));
        for (int i = 0; i < 17; i++) {
            greedy.send(request);
        }

        assertThat(greedy.reply()).asString().contains("memory limit for pending requests");
        assertThat(applied(hosts.client().call(1, ADD))).isOne();
    }

    @Test
    void hostDropsAnswersThatAClientDoesNotRead() throws IOException {
        var group = hosts.begin(1, 1).get(0);
        Bytes answer = Bytes.wrap(new byte[1 << 20]);
        hosts.get(1).service().serve(group.node(), group.counter(), _ -> answer);
        applied(hosts.client().call(1, ADD));
        long next = ((ReadResult.Ready) group.node().readIndex().join()).index() + 1;
        RawClient deaf = raw().greet();
        for (int i = 0; i < 40; i++) {
            deaf.send(read(Consistency.atLeast(next), ADD));
        }
        deaf.send(read(Consistency.atLeast(0), ADD)).reply(); // The host now has all requests.

        assertThat(applied(hosts.client().call(1, ADD))).isEqualTo(2);

        int dropped = 0;
        for (int i = 0; i < 40; i++) {
            dropped += deaf.reply().outcome() instanceof Outcome.Failed ? 1 : 0;
        }
        assertThat(dropped).isPositive();
    }

    @Test
    void moreBytesThanTheHostHoldsAtOncePassInBothDirections() throws IOException {
        var group = hosts.begin(1, 1).get(0);
        hosts.get(1).service().serve(group.node(), group.counter(), query -> query);
        RaftClient client = hosts.client(hosts.get(1).service().address(), it -> it);
        Bytes query = Bytes.wrap(new byte[1 << 20]);

        var reads = IntStream.range(0, 20)
                .mapToObj(_ -> client.read(1, Consistency.atLeast(0), query)).toList();

        assertThat(reads).map(CompletableFuture::join)
                .allMatch(answer -> answer instanceof ReadAnswer.Answered answered
                        && answered.value().equals(query));
    }

    @Test
    void hostSignalsWhileARequestArrivesOrWaits() throws IOException {
        hosts.begin(1, 1);
        RawClient slow = raw().greet();
        byte[] request = slow.encode(read(NEVER, ADD));
        var working = new ClientMessage.Working();
        assertThat(slow.next()).contains(working);

        assertThat(slow.send(Arrays.copyOf(request, 9)).next()).contains(working);
        assertThat(slow.send(Arrays.copyOfRange(request, 9, request.length)).next())
                .contains(working);
        assertThat(slow.next()).contains(working);
    }

    @Test
    void membersHaveTheSamePortByDefaultAndAreNamedOnlyOnce() throws IOException {
        var group = hosts.begin(1, 1).get(0);
        HostPort address = new HostPort("127.0.0.1", FreePorts.reserve(1).get(0));
        hosts.closing(ClientService.builder(hosts.get(1).host(), address).open())
                .serve(group.node(), group.counter(), group.counter()::query);
        RawClient client = hosts.closing(new RawClient(address)).greet();

        Placement first = client.send(read(Consistency.atLeast(0), ADD)).reply().placement();
        Placement second = client
                .send(new ClientMessage.Request(2, 1, first.stamp(), new Operation.Open())).reply()
                .placement();

        assertThat(first.hosts()).containsExactly(new HostAddress(1, address));
        assertThat(second.hosts()).isEmpty();
    }

    @Test
    void mistakesInTheSettingsAreNamed() throws IOException {
        var group = hosts.begin(1, 1).get(0);
        var other = hosts.open(2, it -> it);
        HostPort taken = other.service().address();
        var missing = new TlsClient(Optional.of(directory.resolve("none.pem")), Optional.empty(),
                TlsClient.Trust.AUTHORITIES);

        assertThatThrownBy(() -> RaftClient.builder(7, List.of()))
                .hasMessage("the number of seeds is 0, must be between 1 and 1024");
        assertThatThrownBy(() -> hosts.client(taken, it -> it.timeout(Duration.ZERO)))
                .hasMessageContaining("timeout is PT0S");
        assertThatThrownBy(() -> hosts.client(taken, it -> it.tls(missing)))
                .hasMessageContaining("none.pem");
        assertThatThrownBy(ClientService.builder(other.host(), taken)::open)
                .hasMessageContaining("cannot listen on " + taken);
        assertThatThrownBy(
                () -> other.service().serve(group.node(), group.counter(), query -> query))
                .hasMessageContaining("a different RaftHost");
    }

    @Test
    void groupThatHasUsedUpALimitHoldsUpNoOther() throws IOException {
        HostPort address = hosts.open(1, it -> it.openCallsMax(16)).service().address();
        hosts.begin(1, 1);
        hosts.begin(2, 1);
        RaftClient client = hosts.client(address, it -> it.openCallsMax(16));
        applied(client.call(1, ADD));

        var open = IntStream.range(0, 16)
                .mapToObj(_ -> client.read(1, NEVER, Bytes.wrap(new byte[1 << 20]))).toList();

        assertRefused(client.call(1, ADD), Refusal.OVERLOADED, "limit of 16 ");
        assertThat(applied(client.call(2, ADD))).isOne();
        assertThat(open).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void clientTriesAllAddressesOfASeedsName() throws IOException {
        hosts.begin(1, 1);
        int port = hosts.get(1).service().address().port();
        InetAddress[] all = {InetAddress.getByAddress(new byte[]{127, 0, 0, 2}),
            InetAddress.getByAddress(new byte[]{127, 0, 0, 1})};
        assumeTrue(System.getProperty("os.name").equals("Linux"),
                "needs a second loopback address, as Linux has");
        hosts.closing(ClientService
                .builder(hosts.open(2, it -> it).host(), new HostPort("127.0.0.2", port)).open());

        RaftClient client = hosts.client(new HostPort("hosts.test", port), it -> it
                .names(name -> name.equals("hosts.test") ? all : InetAddress.getAllByName(name)));

        assertThat(applied(client.call(1, ADD))).isOne();
    }

    private RawClient raw() throws IOException {
        return hosts.closing(new RawClient(hosts.get(1).service().address()));
    }

    private static ClientMessage read(Consistency how, Bytes query) {
        return new ClientMessage.Request(1, 1, 0, new Operation.Read(how, query));
    }

    private static void assertRejected(RawClient client, String words) throws IOException {
        assertThat(client.next()).get().isInstanceOf(ClientMessage.Rejection.class).asString()
                .contains(words);
        assertThat(client.next()).isEmpty();
    }
}
