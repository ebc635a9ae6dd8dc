// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.client.service.Admission;
import io.jangada.client.service.ClientHook;
import io.jangada.client.service.ClientRequest;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a host decides before a request reaches its group. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ClientHookTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void hookRefusesOrRewritesEachRequest() throws IOException {
        TestHosts.Group group = hosts.begin(1, 1).get(0);
        List<ClientRequest> seen = new CopyOnWriteArrayList<>();
        hosts.get(1).service().serve(group.node(), group.counter(), group.counter()::query,
                new ClientHook() {
                    @Override
                    public Admission admit(ClientRequest command) {
                        seen.add(command);
                        return switch (command.body().toUtf8()) {
                            case "secret" -> Admission.refuse("not for you");
                            case "bug" -> throw new IllegalStateException("a bug");
                            default -> Admission.propose(Bytes.utf8("3"), 1);
                        };
                    }

                    @Override
                    public Optional<String> refuseQuery(ClientRequest query) {
                        return query.body().isEmpty()
                                ? Optional.empty()
                                : Optional.of("no such right");
                    }
                });
        RaftClient client = hosts.client();

        assertRefused(client.call(1, Bytes.utf8("secret")), Refusal.INVALID, "not for you");
        assertRefused(client.call(1, Bytes.utf8("bug")), Refusal.INVALID, "a bug");
        assertThat(((CallResult.Applied) client.call(1, ADD).join()).result().size()).isEqualTo(3);
        assertThat(client.read(1, Consistency.LINEARIZABLE, ADD).join()).asString()
                .contains("INVALID", "no such right");

        assertThat(TestHosts.count(client, Consistency.LINEARIZABLE)).isOne();
        assertThat(seen.get(0).caller().address().getAddress().isLoopbackAddress()).isTrue();
        assertThat(seen.get(0).caller().commonName()).isEmpty();
        assertThat(Duration.between(seen.get(0).time(), Instant.now()).abs())
                .isLessThan(TestHosts.LONG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandOfALaterVersionIsRefused(boolean byHook) throws IOException {
        TestHosts.Group group = hosts.begin(1, 1).get(0);
        RaftClient client = hosts.client();
        TestHosts.applied(client.call(1, ADD));
        if (byHook) {
            hosts.get(1).service().serve(group.node(), group.counter(), query -> query,
                    command -> Admission.propose(command.body(), 2));
        }

        // The time may end while an attempt is under way, which leaves the result unknown.
        assertThat(client.call(1, ADD, byHook ? 1 : 2, Duration.ofSeconds(2)).join()).asString()
                .contains("OLDER_VERSION");
        assertThat(group.counter().reaching(2)).isNotDone();
    }

    @Test
    void clientsHearOfAFailedGroupUntilItIsDestroyed() throws IOException {
        TestHosts.Group group = hosts.begin(1, 1).get(0);
        group.node().propose(Bytes.utf8("throw")).join();
        hosts.get(1).host().stop(1).join();
        RawClient raw = hosts.closing(new RawClient(hosts.get(1).service().address())).greet();
        var open = new ClientMessage.Request(1, 1, 0, new Operation.Open());

        assertThat(raw.send(open).reply().outcome()).asString().contains("GROUP_FAILED",
                "group 1 has failed");
        assertRefused(hosts.client().call(1, ADD, Duration.ofSeconds(3)), Refusal.UNAVAILABLE,
                "group 1 has failed");

        hosts.get(1).host().destroy(1);
        assertThat(raw.send(open).reply().outcome()).asString().contains("NOT_HERE");
    }

    @Test
    void hostOfTheFirstVersionIsRefused() throws IOException {
        ServerSocket port = hosts.closing(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        var call = callAt(port);
        RawClient host = hosts.closing(new RawClient(port.accept()));
        assertThat(host.next()).contains(new ClientMessage.Hello(1, 3, TestHosts.CLUSTER));

        assertThat(host.send(new ClientMessage.Welcome(1, 1, 1_000)).next()).isEmpty();

        assertRefused(call, Refusal.REJECTED, "needs version 2; upgrade the host");
    }

    @Test
    void callsBeginAtARandomNumber() throws IOException {
        ServerSocket port = hosts.closing(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        var _ = callAt(port);
        RawClient host = hosts.closing(new RawClient(port.accept()));
        assertThat(host.next()).contains(new ClientMessage.Hello(1, 3, TestHosts.CLUSTER));
        var open = (ClientMessage.Request) host.send(new ClientMessage.Welcome(2, 1, 1_000)).next()
                .orElseThrow();

        var first = (ClientMessage.Request) host
                .send(new ClientMessage.Reply(open.id(), Placement.NONE, new Outcome.Opened(3)))
                .next().orElseThrow();

        assertThat(first.operation().body()).isEqualTo(ADD);
        assertThat(((Operation.Call) first.operation()).number()).as("a random number")
                .isGreaterThan(1L << 60);
    }

    private CompletableFuture<CallResult> callAt(ServerSocket port) throws IOException {
        return hosts.client(
                new HostPort(port.getInetAddress().getHostAddress(), port.getLocalPort()),
                it -> it.attemptTimeout(TestHosts.LONG)).call(1, ADD);
    }
}
