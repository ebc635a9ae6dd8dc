// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import io.jangada.benchmarks.load.Directories;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Certificates;
import io.jangada.benchmarks.servers.Cluster;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The processes and files of one server's members, by their numbers. For one thread at a time; any thread may read the figures. */
final class Members implements AutoCloseable {
    /** The member with the filled store. No step deletes its directory. */
    static final int FIRST = 0;
    static final int COUNT_MAX = 5;
    /** The only member of the cluster that is restored from a backup. */
    static final int RESTORED = COUNT_MAX;
    static final int PORT_COUNT = (RESTORED + 1) * Cluster.PORTS_PER_MEMBER;
    static final Duration PAUSE = Duration.ofMillis(100);
    private static final long QUOTA_FACTOR = 4;
    private static final long QUOTA_BYTES_MIN = 8L << 30;

    private final Large options;
    private final Server server;
    private final Path home;
    private final Certificates tls;
    private final MemoryLimits limits;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
            EpollIoHandler.newFactory());
    private final Map<String, Process> processes = new ConcurrentHashMap<>();

    Members(Large options, Server server, Path home, Report report)
            throws IOException, InterruptedException {
        this.options = options;
        this.server = server;
        this.home = home;
        tls = new Certificates(home);
        limits = new MemoryLimits(options.memoryMib, report);
        if (!isLimited()) {
            report.say("the members have no memory limit");
        }
    }

    /** Starts {@code member}, unless it runs. */
    void start(int member) throws IOException {
        if (isRunning(member)) {
            return;
        }
        long quotaBytes = Math.max(QUOTA_BYTES_MIN,
                QUOTA_FACTOR * options.keyCount() * Requests.VALUE_BYTES);
        List<String> flags = urls(member).flags(dataDir(member), initialCluster(member));
        // With TLS, etcd serves gRPC faster on a port that does not serve HTTP too.
        flags.addAll(List.of("--listen-client-http-urls=" + url(clientPort(member) + 2),
                "--quota-backend-bytes=" + quotaBytes,
                "--initial-cluster-state=" + (joins(member) ? "existing" : "new")));
        launch(name(member),
                List.of(wrapper(member), server.serve(), flags, tls.serverFlags(), options.flags));
    }

    /** Waits until {@code member} serves, and returns a connection to it. */
    Calls connect(int member) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        while (isRunning(member) && System.nanoTime() - beginNanos < Calls.PATIENCE.toNanos()) {
            try {
                return Calls.open(loops.next(), clientPort(member), tls);
            } catch (IOException _) {
                Thread.sleep(PAUSE);
            }
        }
        throw new IOException(name(member) + " does not serve: " + processes.get(name(member))
                + "; see " + log(name(member)));
    }

    /** Saves a backup of the first member. The tool is a client, and has no memory limit. */
    void save() throws IOException, InterruptedException {
        runTool("save",
                List.of(server.save(backup()), List.of("--endpoints=" + urls(FIRST).clientUrl()),
                        tls.clientFlags()));
    }

    /** Creates the directory of the restored member, within that member's memory limit. */
    void restore() throws IOException, InterruptedException {
        runTool("restore", List.of(wrapper(RESTORED), server.restore(backup()),
                urls(RESTORED).restoreFlags(dataDir(RESTORED), initialCluster(RESTORED))));
    }

    /** Drops the stopped first member's files from the page cache. Linux charges a page to the cgroup that has read it first. */
    void evictStore() throws IOException, InterruptedException {
        runTool("evict", List.of(List.of("find", dataDir(FIRST).toString(), "-type", "f", "-exec",
                "dd", "if={}", "iflag=nocache", "count=0", ";")));
    }

    /** Reads the first member's files, except for its log, into the page cache that its memory limit allows. */
    void cacheStore() throws IOException, InterruptedException {
        // The member may delete a file meanwhile, so the status does not count.
        awaitExit(launch("cache", List.of(wrapper(FIRST), List.of("sh", "-c",
                "find \"$0\" -name wal -prune -o -type f -exec cat {} + >/dev/null",
                dataDir(FIRST).toString()))));
    }

    MemoryLimits limits() {
        return limits;
    }

    /** Shuts {@code member} down with SIGTERM. */
    void stop(int member) throws InterruptedException {
        Process process = processes.get(name(member));
        if (process != null) {
            process.destroy();
            awaitExit(process);
        }
    }

    /** Stops {@code member}, and deletes its data. */
    void delete(int member) throws IOException, InterruptedException {
        stop(member);
        if (hasData(member)) {
            Directories.remove(dataDir(member));
        }
    }

    boolean hasData(int member) {
        return Files.exists(dataDir(member));
    }

    Path backup() {
        return home.resolve("backup.db");
    }

    /** The members and tools that run. */
    LongStream pids() {
        return processes.values().stream().filter(Process::isAlive).mapToLong(Process::pid);
    }

    /** The size of all files, with the write-ahead logs. */
    long usedBytes() {
        return bytes(home.toFile());
    }

    /* Unlike Files.walk, this tolerates files that a member deletes meanwhile. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Members::bytes).sum();
    }

    long freeBytes() {
        return home.toFile().getUsableSpace();
    }

    void requireFree(long bytes) throws IOException {
        if (freeBytes() < bytes) {
            throw new IOException(
                    home + " needs " + Report.gigabytes(bytes) + " of free space, and has "
                            + Report.gigabytes(freeBytes()));
        }
    }

    private void runTool(String name, List<List<String>> words)
            throws IOException, InterruptedException {
        int status = awaitExit(launch(name, words));
        if (status != 0) {
            throw new IOException(name + " exited with status " + status + "; see " + log(name));
        }
    }

    private static int awaitExit(Process process) throws InterruptedException {
        if (!process.waitFor(Calls.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        return process.waitFor();
    }

    private Process launch(String name, List<List<String>> words) throws IOException {
        Process process = LoggedProcess.atFullSpeed(log(name))
                .start(words.stream().flatMap(List::stream).toList(), List.of()).process();
        processes.put(name, process);
        return process;
    }

    private MemberUrls urls(int member) {
        return new MemberUrls(name(member), url(clientPort(member)), peerUrl(member));
    }

    private List<MemberUrls> initialCluster(int member) {
        return IntStream.rangeClosed(joins(member) ? FIRST : member, member).mapToObj(this::urls)
                .toList();
    }

    private Path dataDir(int member) {
        return home.resolve(name(member));
    }

    private List<String> wrapper(int member) {
        return isLimited() ? limits.wrapper(name(member)) : List.of();
    }

    private boolean isLimited() {
        return !server.isEtcd() || options.limitsEtcd;
    }

    private boolean isRunning(int member) {
        Process process = processes.get(name(member));
        return process != null && process.isAlive();
    }

    private static boolean joins(int member) {
        return member != FIRST && member != RESTORED;
    }

    private static String name(int member) {
        return member == RESTORED ? "restored" : "member" + (member + 1);
    }

    private Path log(String name) {
        return home.resolve(name + ".log");
    }

    String peerUrl(int member) {
        return url(clientPort(member) + 1);
    }

    private int clientPort(int member) {
        return server.basePort() + member * Cluster.PORTS_PER_MEMBER;
    }

    private static String url(int port) {
        return "https://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        limits.close();
    }
}
