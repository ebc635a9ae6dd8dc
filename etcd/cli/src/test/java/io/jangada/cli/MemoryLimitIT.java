// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.cli.overload.Cgroup;
import io.jangada.cli.overload.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three members stay inside their memory limit while a follower catches up on large values, and serves a watcher and a client that reads
 * nothing. Each member has a cgroup, if the test may create one. The campaign {@code memory} runs more sizes.
 */
@Tag("thorough")
@Tag("program")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class MemoryLimitIT {
    private static final int WRITER_COUNT = 12;
    private static final List<Integer> VALUE_BYTES = List.of(1_500_000, 700_000, 100_000);

    private final List<Cgroup> cgroups = new ArrayList<>();
    private final ConcurrentHashMap<Long, Long> peakMibByPid = new ConcurrentHashMap<>();

    static Stream<Integer> limits() {
        return Stream.of(System.getProperty("jangada.memoryMib", "256").split(",", -1))
                .map(Integer::valueOf);
    }

    @AfterEach
    void removeCgroups() {
        cgroups.forEach(Cgroup::close);
    }

    @ParameterizedTest
    @MethodSource("limits")
    void followerCatchesUpInsideTheLimit(int limitMib,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        try (var cluster = new Cluster(3, folder, Cluster.STEADY,
                "--quota-backend-bytes=" + (16L << 30), "--max-wal-bytes=" + (4L << 30));
                var sampler = Executors.newSingleThreadScheduledExecutor()) {
            cluster.members().forEach(member -> limit(member, limitMib));
            cluster.start().awaitReady();
            var _ = sampler.scheduleWithFixedDelay(() -> cluster.members().forEach(this::sample), 0,
                    50, TimeUnit.MILLISECONDS);
            MemberProcess leader = cluster.awaitLeader();
            List<MemberProcess> others = new ArrayList<>(cluster.members());
            MemberProcess slow = others.remove(others.getFirst().equals(leader) ? 1 : 0);
            write(others, 20);
            open(slow, WatchGrpc.getWatchMethod(), Requests.watch("k", 0), Integer.MAX_VALUE);

            slow.signal("STOP");
            write(others, limitMib * 2 / 3);
            slow.signal("CONT");
            for (int i = 0; i < limitMib / 2; i++) {
                open(slow, KVGrpc.getRangeMethod(), RangeRequest.newBuilder()
                        .setKey(Calls.bytes("k0")).setSerializable(true).build(), 0);
            }
            write(others, limitMib / 4);
            cluster.awaitEqualIndex();

            System.out.printf("limit %d MiB%s: peak anonymous memory %s MiB, follower %d MiB%n",
                    limitMib, cgroups.isEmpty() ? ", not enforced" : "", peakMibByPid.values(),
                    peakMibByPid.get(slow.pid()));
            assertThat(cluster.members()).allMatch(MemberProcess::isAlive, "alive")
                    .noneMatch(member -> member.logged().contains("OutOfMemoryError"));
            assertThat(peakMibByPid.values()).hasSize(3).allMatch(peak -> peak < limitMib);
        }
    }

    private void limit(MemberProcess member, int limitMib) {
        member.environment("JANGADA_JAVA_OPTS", System.getProperty("jangada.load.options", "")); // The optimizing compiler counts too.
        Cgroup.maybeCreate((long) limitMib << 20).ifPresentOrElse(cgroup -> {
            cgroups.add(cgroup);
            member.wrapper(cgroup.wrapper().toArray(String[]::new));
        }, () -> member.environment("JANGADA_MEMORY", limitMib + "m"));
    }

    /* The kernel keeps no peak for anonymous memory. */
    private void sample(MemberProcess member) {
        try {
            Files.readAllLines(Path.of("/proc/" + member.pid(), "status")).stream()
                    .filter(line -> line.startsWith("RssAnon:"))
                    .forEach(line -> peakMibByPid.merge(member.pid(),
                            Long.parseLong(line.replaceAll("\\D", "")) >> 10, Math::max));
        } catch (IOException _) {
            // The member has exited, which the test reports.
        }
    }

    private static void write(List<MemberProcess> members, int mib) throws Exception {
        var leftBytes = new AtomicLong((long) mib << 20);
        List<Callable<Boolean>> writers = IntStream.range(0, WRITER_COUNT)
                .<Callable<Boolean>>mapToObj(i -> () -> {
                    PutRequest put = Requests.put("k" + i, VALUE_BYTES.get(i % VALUE_BYTES.size()))
                            .build();
                    while (leftBytes.addAndGet(-put.getValue().size()) > 0) {
                        Calls.answered(members.get(i % members.size()), kv -> kv.put(put));
                    }
                    return true;
                }).toList();
        try (var threads = Executors.newFixedThreadPool(WRITER_COUNT)) {
            for (Future<Boolean> writer : threads.invokeAll(writers)) {
                assertThat(writer.get()).isTrue();
            }
        }
    }

    /** Sends {@code request}, and reads {@code responseCount} responses. The call lasts until the member ends it. */
    private static <A, B> void open(MemberProcess member, MethodDescriptor<A, B> method, A request,
            int responseCount) {
        ClientCall<A, B> call = member.channel().newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        if (responseCount > 0) {
            call.request(responseCount);
        }
    }
}
