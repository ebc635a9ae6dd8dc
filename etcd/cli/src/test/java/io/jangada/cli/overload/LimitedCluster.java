// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.harness.FreePorts;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Three members with mutual TLS and a memory limit each. The test's thread starts and observes them. */
final class LimitedCluster implements AutoCloseable {

    static final int SIZE = 3;

    private final Path folder;
    private final TestAuthority authority;
    private final List<LimitedMember> members = new CopyOnWriteArrayList<>();
    /** A user often ends a soak with Ctrl-C, and the kernel would keep the cgroups. */
    private final Thread cleanup = new Thread(() -> members.forEach(LimitedMember::close));
    private long residentKibMax;
    private long anonymousKibMax;

    LimitedCluster(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        authority = new TestAuthority(folder, "load");
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /** Starts the members, and waits until they are ready. */
    void start(Plan plan, Server server) throws IOException {
        List<MemberUrls> all = new ArrayList<>();
        for (int i = 1; i <= SIZE; i++) {
            List<Integer> ports = FreePorts.reserve(2);
            all.add(new MemberUrls("m" + i, "https://127.0.0.1:" + ports.getFirst(),
                    "https://127.0.0.1:" + ports.getLast()));
        }
        for (MemberUrls urls : all) {
            Path dataDir = folder.resolve(urls.name());
            List<String> command = new ArrayList<>(server.command());
            command.addAll(urls.flags(dataDir, all));
            command.addAll(identity(urls.name()).memberFlags());
            command.addAll(plan.flags());
            members.add(new LimitedMember(urls, dataDir, plan, command));
            members.getLast().start();
        }
        members.forEach(LimitedMember::awaitReady);
        List<LimitedMember> leaders = members.stream().filter(this::leads).toList();
        members.sort(Comparator.comparing(member -> !leaders.contains(member)));
    }

    private boolean leads(LimitedMember member) {
        try (Client client = client("operator", member)) {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(client.connect())
                    .withDeadlineAfter(Polling.PATIENCE)
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        }
    }

    /** The members. The first one was the leader at the start. */
    List<LimitedMember> members() {
        return members;
    }

    Path folder() {
        return folder;
    }

    /** Issues a certificate for {@code name}. Different threads must use different names. */
    Identity identity(String name) throws IOException {
        PeerTls issued = authority.mutual(name, "127.0.0.1");
        return new Identity(authority.file(), issued.certificateFile(), issued.keyFile());
    }

    /** A client of {@code member} with a new {@link #identity}. The caller closes it. */
    Client client(String name, LimitedMember member) {
        try {
            return new Client(identity(name), member.urls().endpoint());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<String> exits() {
        return members.stream().flatMap(member -> member.exit().stream()).toList();
    }

    /** Updates the peaks. The kernel keeps none for anonymous memory, so call this often. */
    void observeMemory() {
        for (LimitedMember member : members) {
            residentKibMax = Math.max(residentKibMax, member.status("VmHWM"));
            anonymousKibMax = Math.max(anonymousKibMax, member.status("RssAnon"));
        }
    }

    Outcome.Memory memory(int limitMib) {
        return new Outcome.Memory(limitMib, members.stream().allMatch(LimitedMember::hasCgroup),
                residentKibMax >> 10, anonymousKibMax >> 10);
    }

    Duration cpuTime() {
        return members.stream().map(LimitedMember::cpuTime).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        members.forEach(LimitedMember::close);
        Runtime.getRuntime().removeShutdownHook(cleanup);
    }
}
