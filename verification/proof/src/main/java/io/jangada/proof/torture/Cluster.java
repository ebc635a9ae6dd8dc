// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.jangada.harness.MemberUrls;
import io.jangada.harness.TcpProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A cluster of members on free ports of loopback. Members reach each other only through {@link TcpProxy}. Immutable, apart from the state
 * of its members and links.
 */
final class Cluster implements AutoCloseable {
    /** The entries between snapshots, and behind one. Low, so that a member that was away for some time receives a snapshot. */
    static final String SNAPSHOT_COUNT = "1000";

    private final List<Member> members = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final Links links = new Links();

    /**
     * Creates the members, but does not start them.
     *
     * @throws IOException if no ports are free or the folder is not empty
     */
    Cluster(Plan plan) throws IOException {
        Files.createDirectories(plan.folder());
        try (Stream<Path> inside = Files.list(plan.folder())) {
            if (inside.findAny().isPresent()) {
                throw new IOException(
                        plan.folder() + " is not empty: choose a new or empty directory for --dir");
            }
        }
        Dialler dialler = new Dialler(plan.members(), this::process);
        List<MemberUrls> all = new ArrayList<>();
        for (int i = 0; i < plan.members(); i++) {
            MemberUrls free = MemberUrls.free("m" + (i + 1));
            proxies.add(new TcpProxy(0, URI.create(free.peerUrl()).getPort(), new LinkFaults(i,
                    links, dialler::member, new SplittableRandom(plan.seed() + i))));
            all.add(new MemberUrls(free.name(), free.clientUrl(),
                    "http://127.0.0.1:" + proxies.getLast().port(), free.peerUrl()));
        }
        for (MemberUrls urls : all) {
            Path folder = plan.folder().resolve(urls.name());
            members.add(new Member(urls, command(plan, urls.flags(folder.resolve("data"), all)),
                    folder, plan.folder().resolve(urls.name() + ".log")));
        }
    }

    private Optional<ProcessHandle> process(int member) {
        return members.get(member).process();
    }

    private static List<String> command(Plan plan, List<String> flags) {
        List<String> command = new ArrayList<>(plan.server());
        // The server may be a user's script, which expects each value as a separate argument.
        flags.forEach(flag -> command.addAll(List.of(flag.split("=", 2))));
        command.addAll(List.of("--initial-cluster-token", "torture-" + plan.seed(),
                "--snapshot-count", SNAPSHOT_COUNT));
        return command;
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    Links links() {
        return links;
    }

    /** Starts all members that are not running. */
    void start() throws IOException {
        for (Member member : members) {
            Files.createDirectories(member.dataFolder());
            member.start();
        }
    }

    /** Whether every member answers and knows a leader. */
    boolean isReady() {
        return members.stream().allMatch(
                member -> member.status().filter(status -> status.getLeader() != 0).isPresent());
    }

    @Override
    public void close() throws IOException {
        members.forEach(Member::close);
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
    }
}
