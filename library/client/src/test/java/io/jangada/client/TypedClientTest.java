// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.LONG;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Operation;
import io.jangada.client.service.Admission;
import io.jangada.client.service.ClientHook;
import io.jangada.client.service.ClientRequest;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.Codec;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.TypedGroup;
import io.jangada.raftnode.WaitResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Typed calls and waits over real connections. A command signals the key that it names, and its result is its index. */
class TypedClientTest {
    private static final Codec<Long> NUMBERS = Codec.of(number -> number.toString().getBytes(UTF_8),
            bytes -> Long.valueOf(new String(bytes, UTF_8)));
    private static final Schema<Long, Long, String, Long> SCHEMA = Schema
            .of(NUMBERS, NUMBERS, Codec.utf8(), NUMBERS)
            .withCommandVersion(key -> key < 0 ? 2 : 1);

    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);
    private final List<RaftNode<SessionAnswer<Long>>> nodes = new ArrayList<>();

    private static final class Keys implements MemoryState.WithContext<Long> {
        private long last;

        @Override
        public Long apply(Bytes command, ApplyContext context) {
            last = NUMBERS.decode(command);
            context.signal(Long.toString(last));
            return context.index();
        }

        @Override
        public void onTimer(String key, ApplyContext context) {
            throw new AssertionError("no timer was set");
        }

        @Override
        public Bytes save() {
            return NUMBERS.encode(last);
        }

        @Override
        public void load(Bytes saved) {
            last = NUMBERS.decode(saved);
        }
    }

    /** Each member has room for one wait. */
    private void begin(int count) throws IOException {
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= count; id++) {
            members.add(hosts.open(id, service -> service).member());
        }
        for (Member member : members) {
            Keys keys = new Keys();
            var node = hosts.get(member.id()).host().start(
                    GroupConfig.builder(1, GroupStart.NEW, members).tick(Duration.ofMillis(30))
                            .electionTimeoutTicks(count == 1 ? 10 : 50)
                            .limits(GroupLimits.DEFAULT.withPendingReadsMax(1)).build(),
                    new SessionStateMachine<>(new MemoryStateMachine<>(keys), SCHEMA,
                            SessionLimits.DEFAULT));
            hosts.get(member.id()).service().serve(node, SCHEMA, _ -> keys.last);
            nodes.add(node);
        }
    }

    private TypedGroup<Long, Long, String, Long> group() throws IOException {
        return hosts.client().group(1, SCHEMA);
    }

    @Test
    void callsReadsAndWaits() throws Exception {
        begin(1);
        var group = group();

        long index = group.call(7L);

        assertThat(group.read("")).isEqualTo(new QueryResult.Answered<>(7L, index));
        assertThat(group.await("7", index - 1, LONG)).isEqualTo(new WaitResult.MaybeChanged(index));
        assertThat(group.await("7", index, Duration.ofMillis(20)))
                .isEqualTo(new WaitResult.Unchanged(index));
        var wait = group.awaitAsync("8", index, LONG);
        assertThat(wait).isNotDone();
        assertThat(new WaitResult.MaybeChanged(group.call(8L))).isEqualTo(wait.get());
    }

    @Test
    void hostRefusesWhatItCannotDecodeAndStampsTheRest() throws Exception {
        begin(1);
        RaftClient client = hosts.client();

        TestHosts.assertRefused(client.call(1, Bytes.utf8("seven")), Refusal.INVALID,
                "the group's schema cannot decode the command");
        TestHosts.assertRefused(client.call(1, Bytes.utf8("-1"), Duration.ofSeconds(2)),
                Refusal.UNAVAILABLE, "");

        assertThat(client.group(1, SCHEMA).read("").value()).isZero();
    }

    @Test
    void resultThatTheClientCannotDecodeIsNoRefusal() throws Exception {
        begin(1);
        Codec<Long> strict = Codec.of(_ -> new byte[0], _ -> {
            throw new IOException("unknown field");
        });
        var group = hosts.client().group(1, Schema.of(NUMBERS, strict, Codec.utf8(), strict));

        assertThatExceptionOfType(CallException.Unknown.class).isThrownBy(() -> group.call(7L))
                .withMessageContaining("was applied");
        assertThatExceptionOfType(CallException.Refused.class).isThrownBy(() -> group.read(""))
                .withMessageContaining("unknown field");
    }

    @Test
    void interruptedWaitFreesItsPlaceOnTheHost() throws Exception {
        begin(1);
        var group = group();
        long index = group.call(7L);
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> group.await("8", index, LONG));

        assertThat(shortWait(index)).isInstanceOf(WaitResult.Unchanged.class);
    }

    @Test
    void closedConnectionFreesItsPlaces() throws Exception {
        begin(1);
        long index = group().call(7L);
        try (RawClient raw = new RawClient(hosts.get(1).service().address()).greet()) {
            var wait = new Operation.Wait(Bytes.utf8("8"), index, LONG.toNanos());
            raw.send(new ClientMessage.Request(1, 1, 0, wait))
                    .send(new ClientMessage.Request(2, 1, 0, wait));
            assertThat(raw.reply().outcome()).asString().contains("OVERLOADED");
        }

        assertThat(shortWait(index)).isInstanceOf(WaitResult.Unchanged.class);
    }

    /* An abandoned wait would keep the only place for a minute. */
    private WaitResult shortWait(long index) throws Exception {
        return hosts
                .client(hosts.get(1).relay().address(),
                        client -> client.timeout(Duration.ofSeconds(30)))
                .group(1, SCHEMA).await("9", index, Duration.ofMillis(1));
    }

    @Test
    void waitMissesNoSignalAcrossAFailover() throws Exception {
        begin(3);
        var group = group();
        long index = group.call(7L);
        var wait = group.awaitAsync("8", index, LONG);
        group.read("");
        int leader = (int) nodes.getFirst().status().leader();

        hosts.get(leader).kill();
        long signalled = TypedGroup.of(nodes.get(leader % 3), SCHEMA, _ -> 0L, LONG).call(8L);

        assertThat(wait.get()).isInstanceOfSatisfying(WaitResult.MaybeChanged.class,
                changed -> assertThat(changed.index()).isGreaterThanOrEqualTo(signalled));
    }

    @Test
    void hookThatRefusesQueriesRefusesWaits() throws Exception {
        begin(1);
        hosts.get(1).service().serve(nodes.getFirst(), SCHEMA, _ -> 0L, new ClientHook() {
            @Override
            public Admission admit(ClientRequest command) {
                return Admission.refuse("no writes");
            }

            @Override
            public Optional<String> refuseQuery(ClientRequest query) {
                return Optional.of("not for you: " + query.body().toUtf8());
            }
        });

        assertThatExceptionOfType(CallException.Refused.class)
                .isThrownBy(() -> group().await("secret", 0, LONG))
                .withMessageContaining("not for you: secret").matches(refused -> !refused.retry());
    }

    @Test
    void clientOfRelease070GetsItsOwnVersion() throws IOException {
        begin(1);
        try (RawClient raw = new RawClient(hosts.get(1).service().address())) {
            assertThat(raw.send(new ClientMessage.Hello(1, 2, TestHosts.CLUSTER)).next())
                    .contains(new ClientMessage.Welcome(2, 1, 1 << 20));
        }
    }

    @Test
    void hostOfRelease070GetsNoWait() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RaftClient client = hosts.client(new HostPort("127.0.0.1", port.getLocalPort()),
                    settings -> settings.attemptTimeout(LONG));
            var wait = client.group(1, SCHEMA).awaitAsync("a", 0, Duration.ofDays(1));
            RawClient host = hosts.closing(new RawClient(port.accept()));
            assertThat(host.next()).containsInstanceOf(ClientMessage.Hello.class);

            host.send(new ClientMessage.Welcome(2, 1, 1_000));

            assertThat(wait).failsWithin(LONG).withThrowableThat()
                    .withMessageContaining("cannot wait for a key; upgrade the host");
        }
    }
}
