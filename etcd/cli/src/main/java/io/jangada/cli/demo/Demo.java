// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.demo.StatusTable.Row;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Help.Ansi;

/**
 * Runs members on this machine, each in its own process, serves their console, and shows their status until Ctrl-C. The main thread starts
 * and watches the members; the JVM's shutdown hook stops them.
 */
public final class Demo {
    private static final long START_STATUS_TIMEOUT_MILLIS = 3_000;
    private static final long NOTICE_INTERVAL_SECONDS = 20;
    private static final long LOOK_INTERVAL_MILLIS = 500;
    private static final long STATUS_TIMEOUT_MILLIS = 400;

    private final Path folder;
    private final List<MemberSetup> setups;
    private final Members members = new Members(new PeerRelay());

    /** A demo whose members keep their data and logs in {@code folder}. */
    public Demo(Path folder, List<MemberSetup> setups) {
        this.folder = folder;
        this.setups = List.copyOf(setups);
    }

    /**
     * Runs the demo. Returns if all members have stopped by themselves, or if the process is ending.
     *
     * @throws IllegalStateException if the cluster does not start
     */
    public void run() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "demo-stop"));
        System.out
                .println("Starting three members; data and logs are in " + folder.toAbsolutePath());
        for (MemberSetup setup : setups) {
            members.add(setup);
        }
        List<String> endpoints = setups.stream().map(MemberSetup::clientEndpoint).toList();
        try (var client = new EtcdClient(endpoints, START_STATUS_TIMEOUT_MILLIS)) {
            awaitServing(client);
        }
        try (var client = new EtcdClient(endpoints, STATUS_TIMEOUT_MILLIS)) {
            var controls = new Controls(members, Trickle.start(members));
            explain(endpoints, new DemoConsole(members, controls).open());
            watch(client);
        }
    }

    /** Waits for as long as the members make progress, however slow the machine is. */
    private void awaitServing(EtcdClient client) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long noticeSeconds = NOTICE_INTERVAL_SECONDS;
        var progress = new StartProgress();
        var waiting = new ArrayList<>(setups);
        while (true) {
            look(client).stream().filter(Row::serves)
                    .forEach(row -> waiting.remove(row.member().setup()));
            if (waiting.isEmpty()) {
                return;
            }
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            checkProgress(progress, waiting, elapsed);
            if (elapsed.toSeconds() >= noticeSeconds) {
                System.out.println("Still waiting for "
                        + String.join(", ", waiting.stream().map(MemberSetup::name).toList()));
                noticeSeconds = elapsed.toSeconds() + NOTICE_INTERVAL_SECONDS;
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private void checkProgress(StartProgress progress, List<MemberSetup> waiting, Duration elapsed)
            throws IOException {
        for (Member member : members.all()) {
            if (member.state() == State.STOPPED) {
                throw new IllegalStateException(
                        member.name() + " stopped: " + member.lastLogLine());
            }
            if (waiting.contains(member.setup())) {
                progress.observe(member.name(), member.process().cpuTime(),
                        member.process().logLines(), elapsed);
            }
        }
        if (progress.hasStalled(elapsed)) {
            throw new IllegalStateException(
                    "the members are not ready and have made no progress for "
                            + StartProgress.STALL.toSeconds() + " s; check their logs in "
                            + folder.toAbsolutePath());
        }
    }

    /** Asks each member for its status. */
    private List<Row> look(EtcdClient client) {
        client.connectAgain();
        return members.all().stream().map(member -> ask(client, member)).toList();
    }

    private Row ask(EtcdClient client, Member member) {
        if (!member.state().isAlive() || member.state() == State.FROZEN) {
            return new Row(member, null, false);
        }
        try {
            StatusResponse status = client.maintenance(member.setup().clientEndpoint())
                    .status(StatusRequest.getDefaultInstance());
            members.answered(member);
            return new Row(member, status, false);
        } catch (StatusRuntimeException failed) {
            // etcd's code for "user name is empty".
            boolean needsUser = failed.getStatus().getCode() == Status.Code.INVALID_ARGUMENT;
            if (needsUser) {
                members.answered(member);
            }
            return new Row(member, null, needsUser);
        }
    }

    private static void explain(List<String> endpoints, String console) {
        String all = String.join(",", endpoints);
        System.out.println(Ansi.AUTO.string("""

                The cluster serves at @|bold %s|@. Watch it in a browser:

                  @|bold %s|@

                There you can send a put, and kill, freeze, partition and restart a member.

                Try, in another terminal:

                  ETCDCTL_API=3 etcdctl --endpoints=%s put greeting hello
                  curl http://%s/health
                  ./jangada get --endpoints=%s greeting      (and: put KEY VALUE)

                Ctrl-C stops all three members. The next demo reuses their data.
                """.formatted(all, console, all, endpoints.getFirst(), all)));
    }

    /* While the page has killed a member, the demo goes on: the page may restart it. */
    private void watch(EtcdClient client) throws InterruptedException {
        var table = new StatusTable();
        while (!members.all().stream().allMatch(member -> member.state() == State.STOPPED)) {
            List<Row> rows = look(client);
            if (members.isStopping()) {
                return; // The members are stopping: their status would confuse.
            }
            table.show(rows);
            TimeUnit.MILLISECONDS.sleep(LOOK_INTERVAL_MILLIS);
        }
        if (!members.isStopping()) {
            System.out.println("All members have stopped.");
        }
    }

    private void stop() {
        try {
            members.stop();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
