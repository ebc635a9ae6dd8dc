// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import com.sun.net.httpserver.HttpServer;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs one member on a real disk, real sockets and the real clock. */
public final class Main {
    private static final long TICK_MILLIS = 100;

    private Main() {}

    public static void main(String[] arguments) {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%4$s %5$s%n");
        try {
            run(Options.parse(arguments));
        } catch (IllegalArgumentException | CompletionException failure) {
            fail(String.valueOf(failure.getMessage()));
        } catch (IOException | SnapshotOutOfDateException failure) {
            fail(failure.toString());
        }
    }

    private static void fail(String reason) {
        System.err.println("raft-loop: " + reason);
        Runtime.getRuntime().halt(1); // System.exit would run the hook, which waits for this thread.
    }

    private static void run(Options options) throws IOException, SnapshotOutOfDateException {
        var http = HttpServer
                .create(new InetSocketAddress(options.http().host(), options.http().port()), 0);
        var network = new TcpNetwork(new TcpIdentity(options.cluster(), options.id()),
                List.of(options.address()), TcpLimits.DEFAULTS, TcpRuntime.standalone());
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        try (var loop = new RaftLoop(options, new FileDisk(), network, thread,
                new SplittableRandom())) {
            loop.start();
            // The ticks share the loop's thread, so a slow fsync counts as one tick, not as a timeout.
            var _ = thread.scheduleWithFixedDelay(loop.node::tick, TICK_MILLIS, TICK_MILLIS,
                    TimeUnit.MILLISECONDS);
            http.createContext("/", new HttpApi(loop));
            http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            http.start();
            Thread main = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(http, loop, main)));
            // A scheduled executor swallows exceptions, so only this future reports a failure of the loop.
            loop.node.stopped().join();
        }
    }

    private static void stop(HttpServer http, RaftLoop loop, Thread main) {
        http.stop(1); // Open requests get a second to finish.
        loop.node.stop();
        try {
            main.join(); // It closes the network and the WAL.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
