// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.TcpProxy;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Server processes on loopback, with etcd's default timeouts. Main thread. */
public final class Cluster implements AutoCloseable {

    /** Each member has a port for clients, one for peers, one for its relay, and one for HTTP. */
    public static final int PORTS_PER_MEMBER = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int PIECE_BYTES_MAX = 48 << 10;

    private final List<String> program;
    private final Path home;
    private final int basePort;
    private final int members;
    private final Map<Integer, Process> processes = new TreeMap<>();
    private final List<TcpProxy> relays = new ArrayList<>();
    /** Written by the main thread, read by the relays. */
    private volatile IntPredicate isLossy = _ -> false;
    private final int valueBytes;
    private List<Client> clients = List.of();
    private @Nullable Certificates tls;
    private boolean hasHttpPorts;
    private boolean hasRelays;
    private int generation;

    /** A cluster that does not run yet. Its members keep their files and logs in {@code home}. */
    public Cluster(List<String> program, Path home, int basePort, int members, int valueBytes) {
        this.members = members;
        this.program = program;
        this.home = home;
        this.basePort = basePort;
        this.valueBytes = valueBytes;
    }

    /** Requires mutual TLS from clients and peers. Call it first. */
    public void useTls(Certificates certificates) {
        tls = certificates;
    }

    /** Moves the JSON API to ports of its own, so the client ports serve only gRPC. Call it first. */
    void separateHttp() {
        hasHttpPorts = true;
    }

    /** Opens a gRPC connection to a member. Blocks, so do not call it on the loop. */
    public Connection connect(EventLoop loop, int member) throws InterruptedException {
        return new Connection(loop, clientPort(member), tls);
    }

    /** One client for each member. */
    public List<Client> clients() {
        if (clients.isEmpty()) {
            clients = IntStream.range(0, members)
                    .mapToObj(member -> new Client(httpUrl(member), valueBytes, tls)).toList();
        }
        return clients;
    }

    /** Puts relays between the members. Call it before they start. */
    public void addRelays() throws IOException {
        hasRelays = true;
        for (int member = 0; member < members; member++) {
            relays.add(relay(member));
        }
    }

    /** Puts the relays of {@code distance} between the members. Call it before they start, in place of {@link #addRelays}. */
    void separateBy(Distance distance) throws InterruptedException {
        hasRelays = true;
        for (int member = 0; member < members; member++) {
            distance.relay(relayPort(member), peerPort(member));
        }
    }

    private TcpProxy relay(int member) throws IOException {
        TcpProxy.Filter filter = (_, _) -> !isLossy.test(member)
                || ThreadLocalRandom.current().nextBoolean();
        return new TcpProxy(relayPort(member), peerPort(member),
                connection -> connection.forward(PIECE_BYTES_MAX, filter, filter));
    }

    /**
     * Blocks for {@code span}. Meanwhile, the relays of the {@code chosen} members drop each read with a chance of one half, like the fault
     * "dropPeerNetwork" in etcd's robustness tests.
     */
    public void dropAt(IntPredicate chosen, Duration span) throws InterruptedException {
        isLossy = chosen;
        Thread.sleep(span);
        isLossy = _ -> false;
    }

    /** Starts the members that do not run, and waits until each takes writes. After a crash, all start without data. */
    public void startAll() throws IOException, InterruptedException {
        if (crashed() > 0) {
            killAll();
            generation++;
        }
        for (int member = 0; member < members; member++) {
            if (!processes.containsKey(member)) {
                processes.put(member, start(member, members));
            }
        }
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (Client client : clients()) {
            while (!client.put()) {
                pauseBefore(end, "a member takes no writes");
            }
        }
    }

    /** The URL with which to add one more member. That member has the number {@link #size}, and the ports after the others'. */
    public String joinerPeerUrl() {
        return urls(members).peerUrl();
    }

    /** Starts the member that was added with {@link #joinerPeerUrl}. The caller kills it. */
    public Process startJoiner() throws IOException {
        return start(members, members + 1);
    }

    private Process start(int member, int clusterSize) throws IOException {
        List<String> flags = urls(member).flags(dataDir(member), initialCluster(clusterSize));
        if (member >= members) {
            flags.add("--initial-cluster-state=existing");
        }
        if (tls != null) {
            flags.addAll(tls.serverFlags());
        }
        if (hasHttpPorts) {
            flags.add("--listen-client-http-urls=" + httpUrl(member));
        }
        return LoggedProcess.atFullSpeed(home.resolve("m" + member + ".log")).start(program, flags)
                .process();
    }

    /** The flags with which {@code snapshot restore} creates the data directory of {@code member}. */
    public List<String> restoreFlags(int member) {
        return urls(member).restoreFlags(dataDir(member), initialCluster(members));
    }

    private List<MemberUrls> initialCluster(int clusterSize) {
        return IntStream.range(0, clusterSize).mapToObj(this::urls).toList();
    }

    public Path dataDir(int member) {
        return home.resolve("m" + member + "-" + generation);
    }

    /** The number of founding members. */
    public int size() {
        return members;
    }

    /** The processes of the members that were started and not killed. */
    public List<ProcessHandle> processes() {
        return processes.values().stream().map(Process::toHandle).toList();
    }

    /** The number of members that have ended by themselves. */
    public long crashed() {
        return processes.values().stream().filter(process -> !process.isAlive()).count();
    }

    /** Waits for a leader, and returns its number. */
    public int leader() throws IOException, InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        int member = 0;
        while (!clients().get(member).leads()) {
            pauseBefore(end, "there is no leader");
            member = (member + 1) % members;
        }
        return member;
    }

    public void kill(int member) {
        Process process = processes.remove(member);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    private void killAll() {
        IntStream.range(0, members).forEach(this::kill);
    }

    private void pauseBefore(long endNanos, String problem)
            throws IOException, InterruptedException {
        if (System.nanoTime() - endNanos > 0) {
            throw new IOException(problem + " after " + PATIENCE.toSeconds()
                    + " s; the logs are in " + home);
        }
        Thread.sleep(PAUSE);
    }

    int clientPort(int member) {
        return basePort + member * PORTS_PER_MEMBER;
    }

    private int peerPort(int member) {
        return clientPort(member) + 1;
    }

    private int relayPort(int member) {
        return peerPort(member) + 1;
    }

    public List<String> clientUrls() {
        return IntStream.range(0, members).mapToObj(member -> url(clientPort(member))).toList();
    }

    private MemberUrls urls(int member) {
        return new MemberUrls("m" + member, url(clientPort(member)),
                url(hasRelays ? relayPort(member) : peerPort(member)),
                url(peerPort(member)));
    }

    public String httpUrl(int member) {
        return url(hasHttpPorts ? relayPort(member) + 1 : clientPort(member));
    }

    private String url(int port) {
        return (tls == null ? "http" : "https") + "://127.0.0.1:" + port;
    }

    @Override
    public void close() throws IOException {
        killAll();
        for (TcpProxy relay : relays) {
            relay.close();
        }
    }
}
