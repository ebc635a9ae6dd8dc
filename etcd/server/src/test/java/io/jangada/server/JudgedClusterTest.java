// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.internal.health.Check;
import io.jangada.server.internal.health.Finding;
import io.jangada.server.internal.health.Report;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.member.LocalMember;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The facts of running members reach their judgement. Other tests have the rules. */
@Tag("thorough")
class JudgedClusterTest {
    private static final int ENTRIES = 5_001;
    private static final int WINDOW = 500;

    /** The member that gets no entries; 0 for none. The test writes it, the members' loops read it. */
    private volatile long starved;

    private Network starving(Network network) {
        return (Network) Proxy.newProxyInstance(Network.class.getClassLoader(),
                new Class<?>[]{Network.class},
                (_, method, arguments) -> method.getName().equals("send")
                        && arguments[1] instanceof Message.AppendRequest append
                        && append.to() == starved
                                ? null
                                : method.invoke(network, arguments));
    }

    /** Asks until the member's findings of {@code check} satisfy {@code wanted}, and returns them. */
    private static List<String> await(ManagedChannel member, Check check,
            Predicate<List<String>> wanted) {
        long endNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        List<String> found;
        do {
            found = Report.parse(ClientCalls.blockingUnaryCall(member, ReportService.FINDINGS,
                    CallOptions.DEFAULT.withWaitForReady(), Empty.getDefaultInstance()).getValue())
                    .orElseThrow()
                    .findings().stream().filter(one -> one.isOf(check)).map(Finding::text).toList();
        } while (!wanted.test(found) && System.nanoTime() - endNanos < 0);
        assertThat(wanted).accepts(found);
        return found;
    }

    private static LocalMember member(ThreeMembers members, int place) {
        return members.server(place).member().orElseThrow();
    }

    private static void write(LocalMember through) {
        Bytes put = Bytes.wrap(InternalRaftRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))).build()
                .toByteArray());
        long end = through.status().commit() + ENTRIES;
        while (through.status().commit() < end) {
            Stream.generate(() -> through.node().propose(put)).limit(WINDOW).toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void leaderReportsAFollowerThatLagsUntilItHasCaughtUp(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.wire(this::starving);
            members.startAll(CorruptionConfig.DEFAULT);
            int leader = IntStream.range(0, 3).filter(i -> member(members, i).status().isLeader())
                    .findFirst().orElseThrow();
            int follower = (leader + 1) % 3;

            starved = member(members, follower).memberId();
            write(member(members, leader));
            assertThat(await(members.channel(leader), Check.LAG, found -> !found.isEmpty()))
                    .anyMatch(text -> text.matches("m" + follower + " is \\d+ entries behind"));

            starved = 0;
            await(members.channel(leader), Check.LAG, List::isEmpty);
        }
    }

    @Test
    void memberReportsThatItsLoopStoodStill(@TempDir Path folder) throws Exception {
        try (OneMember one = OneMember
                .start(OneMember.config(folder).electionTimeoutMillis(400).build())) {
            LocalMember member = one.server().member().orElseThrow();
            member.loop().executeAndWait(() -> {
                for (long begunNanos = member.nanos(); member.nanos() - begunNanos < Duration
                        .ofMillis(350).toNanos();) {
                    Thread.onSpinWait();
                }
            });
            await(one.channel(), Check.PAUSES, found -> !found.isEmpty());
        }
    }
}
