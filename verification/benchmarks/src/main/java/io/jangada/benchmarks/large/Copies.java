// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberListResponse;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The steps that copy the first member's store: new members, and a backup with its restore. A hash verifies each copy. Main thread. */
record Copies(Members members, Requests requests, Meter meter, Report report) {

    /** Beside the store, a step has this many copies on the disk at once: two files in transit, or a file and the new store. */
    static final int EXTRA_COUNT = 2;
    private static final int PUTS_PER_PAUSE = 20;
    private static final int CHANGE_ATTEMPTS_MAX = 60;

    /** Adds members one by one, while a client writes. */
    void join(Calls first, int membersMax) throws IOException, InterruptedException {
        members.requireFree(extraBytes(first));
        int count = 1;
        do {
            int member = count++;
            String name = "member " + count + " joins";
            report.addTimes(name, meter.measure(name, () -> underWrites(first, () -> add(member))));
        } while (count < membersMax && members.freeBytes() >= extraBytes(first));
        if (count < membersMax) {
            report.say("the disk holds only " + count + " members");
        }
        compareHashes(IntStream.range(0, count).boxed().toList());
        report.add("members with equal hashes", count);
    }

    private void underWrites(Calls first, Meter.Work work)
            throws IOException, InterruptedException {
        FutureTask<Boolean> done = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        Thread worker = Thread.ofPlatform().start(done);
        long count = 0;
        long latencyNanosMax = 0;
        try {
            while (!worker.join(Members.PAUSE)) {
                Calls.Totals totals = first.load(PUTS_PER_PAUSE, requests.puts(PUTS_PER_PAUSE));
                count += totals.count();
                latencyNanosMax = Math.max(latencyNanosMax, totals.latencyNanosMax());
            }
        } finally {
            worker.interrupt();
            worker.join();
        }
        Calls.await(done);
        report.say(count + " puts meanwhile; the slowest took "
                + TimeUnit.NANOSECONDS.toMillis(latencyNanosMax) + " ms");
    }

    private void add(int member) throws IOException, InterruptedException {
        long id = change(ClusterGrpc.getMemberAddMethod(), MemberAddRequest.newBuilder()
                .addPeerURLs(members.peerUrl(member)).setIsLearner(true).build()).getMember()
                .getID();
        members.start(member);
        try (Calls learner = members.connect(member);
                Calls first = members.connect(Members.FIRST)) {
            long revision = first.revision();
            while (learner.revision() < revision) {
                Thread.sleep(Members.PAUSE);
            }
        }
        change(ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(id).build());
    }

    void backUpAndRestore(Calls first) throws IOException, InterruptedException {
        members.requireFree(extraBytes(first));
        report.addTimes("backup", meter.measure("backup", members::save));
        report.add("backup, GB", Files.size(members.backup()) / Report.GIGABYTE);
        report.addTimes("restore", meter.measure("restore", () -> {
            members.restore();
            Files.delete(members.backup());
            members.start(Members.RESTORED);
            members.connect(Members.RESTORED).close();
        }));
        compareHashes(List.of(Members.FIRST, Members.RESTORED));
    }

    private void compareHashes(List<Integer> numbers) throws IOException, InterruptedException {
        List<Calls> connections = new ArrayList<>();
        Set<String> hashes = new TreeSet<>();
        try {
            for (int member : numbers) {
                connections.add(members.connect(member));
                connections.getLast().load(1, List.of(requests.get()).iterator()); // Waits for the last write.
            }
            meter.measure(numbers.size() + " hashes", () -> {
                for (Future<HashKVResponse> begun : connections.stream().map(Calls::hash)
                        .toList()) {
                    HashKVResponse hash = Calls.await(begun);
                    hashes.add(Integer.toUnsignedString(hash.getHash()) + " at revision "
                            + hash.getHeader().getRevision());
                }
            });
        } finally {
            connections.forEach(Calls::close);
        }
        if (hashes.size() != 1) {
            throw new IOException("the hashes differ: " + hashes);
        }
        report.say("the hashes are equal: " + hashes);
    }

    /** Leaves the first member running alone, and deletes all copies. An earlier run may have left voters, which a quorum needs. */
    void removeAll() throws IOException, InterruptedException {
        Files.deleteIfExists(members.backup());
        members.delete(Members.RESTORED);
        for (int member = 0; member < Members.COUNT_MAX; member++) {
            if (member == Members.FIRST || members.hasData(member)) {
                members.start(member);
            }
        }
        MemberListResponse list = change(ClusterGrpc.getMemberListMethod(),
                MemberListRequest.newBuilder().setLinearizable(true).build());
        for (Member other : list.getMembersList()) {
            if (other.getID() != list.getHeader().getMemberId()) {
                change(ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(other.getID()).build());
            }
        }
        for (int member = Members.FIRST + 1; member < Members.COUNT_MAX; member++) {
            members.delete(member);
        }
    }

    /* A cluster refuses a change until its members have been connected for some seconds, and a promotion while the learner lags. */
    private <Q extends MessageLite, R> R change(MethodDescriptor<Q, R> method, Q request)
            throws IOException, InterruptedException {
        for (int attempt = 1;; attempt++) {
            Calls first = members.connect(Members.FIRST);
            try (first) {
                return first.call(method, request);
            } catch (IOException refused) {
                if (attempt == CHANGE_ATTEMPTS_MAX) {
                    throw refused;
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    private static long extraBytes(Calls first) throws IOException, InterruptedException {
        return EXTRA_COUNT * first.status().getDbSizeInUse();
    }
}
