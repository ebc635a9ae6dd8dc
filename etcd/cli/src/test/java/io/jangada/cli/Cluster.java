// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.cli.demo.DemoMember;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** A cluster of real processes on free ports of loopback. Used by one thread, except for the members' stubs. */
final class Cluster implements AutoCloseable {
    /** An option for tests that send a change only once: a leader that stalls for some seconds stays the leader. */
    static final String STEADY = "--election-timeout=5000";

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();
    private final List<DemoMember.Address> addresses;
    private final Path folder;
    private final Transport transport;

    /** Creates members without starting them. They get {@code options} in addition to names and addresses. */
    Cluster(int size, Path folder, String... options) throws IOException {
        this(Transport.PLAIN, size, folder, options);
    }

    /** Creates members without starting them, which use {@code transport}. */
    Cluster(Transport transport, int size, Path folder, String... options) throws IOException {
        this.transport = transport;
        Files.createDirectories(folder);
        this.folder = folder;
        addresses = new ArrayList<>(freeAddresses(size));
        for (DemoMember.Address address : addresses) {
            members.add(MemberProcess.of(address, addresses, folder, List.of(options), transport));
        }
    }

    static List<DemoMember.Address> freeAddresses(int size) throws IOException {
        List<Integer> ports = FreePorts.reserve(2 * size);
        var addresses = new ArrayList<DemoMember.Address>();
        for (int i = 0; i < size; i++) {
            addresses.add(new DemoMember.Address("m" + (i + 1), ports.get(2 * i),
                    ports.get(2 * i + 1)));
        }
        return addresses;
    }

    /** Starts all members, and waits until they are ready. If one fails to start, the others are stopped. */
    Cluster start() throws IOException {
        boolean started = false;
        try {
            for (MemberProcess member : members) {
                member.start();
            }
            members.forEach(member -> member.awaitLogged(LoggedProcess.READY));
            awaitLeaderEverywhere();
            started = true;
            return this;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    /** A free address for a member that is to be added. */
    static DemoMember.Address freeAddress(String name) throws IOException {
        DemoMember.Address free = freeAddresses(1).getFirst();
        return new DemoMember.Address(name, free.clientPort(), free.peerPort());
    }

    /** Starts a member that has been added to the cluster. */
    MemberProcess join(DemoMember.Address address) throws IOException {
        return join(address, MemberProcess.JAVA_OPTIONS);
    }

    /** The same, with other options for the JVM, and more flags. */
    MemberProcess join(DemoMember.Address address, String javaOptions, String... flags)
            throws IOException {
        List<String> all = new ArrayList<>(List.of("--initial-cluster-state", "existing"));
        all.addAll(List.of(flags));
        addresses.add(address);
        MemberProcess joined = MemberProcess.of(address, addresses, folder, all, transport);
        joined.environment("JANGADA_JAVA_OPTS", javaOptions);
        joined.start();
        members.add(joined);
        return joined;
    }

    /** Removes {@code member} from this object. The member must have left the cluster and ended. */
    void forget(MemberProcess member) {
        addresses.removeIf(one -> one.clientEndpoint().equals(member.clientEndpoint()));
        members.remove(member);
        member.close();
    }

    /** The current members. */
    List<MemberProcess> members() {
        return members;
    }

    String endpoints() {
        return String.join(",", members.stream().map(MemberProcess::clientEndpoint).toList());
    }

    Optional<MemberProcess> leader() {
        return members.stream().filter(MemberProcess::isAlive).filter(MemberProcess::leads)
                .findFirst();
    }

    MemberProcess awaitLeader() {
        var found = new ArrayList<MemberProcess>();
        awaitMembers("a leader", () -> leader().map(found::add).isPresent());
        return found.getFirst();
    }

    /** Waits until every member knows a leader. */
    void awaitLeaderEverywhere() {
        awaitMembers("a leader known to all", () -> members.stream()
                .allMatch(member -> member.status().filter(s -> s.getLeader() != 0).isPresent()));
    }

    /** Waits until each member has told all others its name. Members answer requests even before that. */
    void awaitReady() {
        awaitMembers("all members to be ready",
                () -> members.stream().allMatch(MemberProcess::isReady));
        awaitEqualIndex();
    }

    /** Waits until all running members have applied the same index. */
    void awaitEqualIndex() {
        awaitMembers("equal applied indexes", () -> {
            List<Optional<StatusResponse>> all = members.stream().map(MemberProcess::status)
                    .toList();
            return all.stream().allMatch(Optional::isPresent)
                    && all.stream().map(s -> s.orElseThrow().getRaftAppliedIndex()).distinct()
                            .count() == 1
                    && all.stream().allMatch(s -> s.orElseThrow().getRaftAppliedIndex() >= s
                            .orElseThrow().getRaftIndex());
        });
    }

    private void awaitMembers(String what, BooleanSupplier condition) {
        Polling.until(() -> what + ": " + members.stream().map(MemberProcess::lastLogged).toList(),
                Polling.PATIENCE, condition);
    }

    /** Asserts that the members' data are equal: their hashes, and the keys that each one reads. Returns the keys with their values. */
    Map<String, String> assertEqualData() {
        awaitEqualIndex();
        List<HashKVResponse> hashes = members.stream()
                .map(m -> m.maintenance().hashKV(HashKVRequest.getDefaultInstance())).toList();
        assertThat(hashes.stream().map(HashKVResponse::getHash).distinct()).as("hashes %s", hashes)
                .hasSize(1);
        List<Map<String, String>> contents = members.stream().map(Cluster::contents).toList();
        assertThat(contents.stream().distinct()).as("the members' data").hasSize(1);
        return contents.getFirst();
    }

    static Map<String, String> contents(MemberProcess member) {
        var contents = new HashMap<String, String>();
        for (KeyValue pair : member.kv(60_000)
                .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setSerializable(true)
                        .build())
                .getKvsList()) {
            contents.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
        }
        return contents;
    }

    /** Checks repeatedly until {@code condition} holds. Fails after {@code seconds}. */
    static void await(String what, int seconds, BooleanSupplier condition) {
        Polling.until(() -> what, Duration.ofSeconds(seconds), condition);
    }

    @Override
    public void close() {
        members.forEach(MemberProcess::close);
    }
}
