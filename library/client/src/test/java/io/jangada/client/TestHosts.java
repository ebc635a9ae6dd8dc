// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Real hosts on loopback, each with a service behind a {@link Relay}. Closes everything that it has made. */
final class TestHosts implements AfterEachCallback {
    static final long CLUSTER = 7;
    static final Bytes ADD = Bytes.utf8("add");
    static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
    /** Only ends a test that hangs. */
    static final Duration LONG = Duration.ofMinutes(2);
    /** A leader that a busy machine stalls for some seconds stays the leader. */
    private static final int STEADY_TICKS = 150;

    record TestHost(RaftHost host, ClientService service, Relay relay) {
        Member member() {
            return new Member(host.memberId(), host.boundAddresses());
        }

        /** Cuts the host off, so that it can hand nothing over. */
        void kill() throws IOException {
            relay.close();
            host.network().close();
        }
    }

    record Group(RaftNode<SessionAnswer<Bytes>> node, Counter counter) {}

    private final Supplier<Path> directory;
    private final Map<Long, TestHost> hosts = new ConcurrentHashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private SessionLimits limits = SessionLimits.DEFAULT;

    TestHosts(Supplier<Path> directory) {
        this.directory = directory;
    }

    /** In groups that start later, a new session expires the one before. */
    void keepOneSession() {
        limits = new SessionLimits(1, 1 << 20, Duration.ofHours(1));
    }

    TestHost open(long id, UnaryOperator<ClientService.Builder> settings) throws IOException {
        return open(id, host -> host, settings);
    }

    TestHost open(long id, UnaryOperator<RaftHostBuilder> options,
            UnaryOperator<ClientService.Builder> settings) throws IOException {
        RaftHost host = closing(options
                .apply(RaftHost.builder(CLUSTER, id, directory.get().resolve("host" + id)))
                .wal(new WalConfig(1 << 20, 64 << 20, 64 << 20)).listen(List.of(ANY_PORT)).open());
        ClientService service = closing(settings.apply(ClientService.builder(host, ANY_PORT)
                .addresses(member -> get(member.id()).relay().address())).open());
        hosts.put(id, new TestHost(host, service, closing(new Relay(service.address()))));
        return get(id);
    }

    TestHost get(long id) {
        return requireNonNull(hosts.get(id));
    }

    /** Begins a group on the hosts from 1 to {@code count}, and opens those that are missing. */
    List<Group> begin(long group, int count) throws IOException {
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= count; id++) {
            members.add((hosts.containsKey(id) ? get(id) : open(id, service -> service)).member());
        }
        List<Group> groups = new ArrayList<>();
        for (Member member : members) {
            groups.add(start(member.id(), GroupConfig.builder(group, GroupStart.NEW, members)));
        }
        return groups;
    }

    Group start(long id, GroupConfig.Builder config) throws IOException {
        Counter counter = new Counter();
        var node = get(id).host().start(
                config.tick(Duration.ofMillis(30)).electionTimeoutTicks(STEADY_TICKS)
                        .proposalTimeout(LONG).build(),
                new SessionStateMachine<>(new MemoryStateMachine<>(counter), counter, limits));
        get(id).service().serve(node, counter, counter::query);
        return new Group(node, counter);
    }

    /** A client whose only seed is the relay of host 1. */
    RaftClient client() throws IOException {
        return client(get(1).relay().address(), client -> client);
    }

    RaftClient client(HostPort seed, UnaryOperator<RaftClient.Builder> settings)
            throws IOException {
        return closing(
                settings.apply(RaftClient.builder(CLUSTER, List.of(seed)).timeout(LONG)).open());
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    static long applied(CompletableFuture<CallResult> call) {
        assertThat(call.join()).isInstanceOf(CallResult.Applied.class);
        return Long.parseLong(((CallResult.Applied) call.join()).result().toUtf8());
    }

    static long count(RaftClient client, Consistency how) {
        ReadAnswer answer = client.read(1, how, Bytes.EMPTY).join();
        assertThat(answer).isInstanceOf(ReadAnswer.Answered.class);
        return Long.parseLong(((ReadAnswer.Answered) answer).value().toUtf8());
    }

    static void assertRefused(CompletableFuture<CallResult> call, Refusal reason, String words) {
        assertThat(call.join()).isInstanceOfSatisfying(CallResult.Refused.class, refused -> {
            assertThat(refused.explanation()).contains(words);
            assertThat(refused.reason()).isEqualTo(reason);
        });
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (AutoCloseable resource : opened.reversed()) {
            resource.close();
        }
    }
}
