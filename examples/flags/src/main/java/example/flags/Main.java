// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import com.sun.net.httpserver.HttpServer;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;

/** One member of a service for feature flags. README.md has the arguments. */
public final class Main {
    private static final long CLUSTER = 7;
    private static final long GROUP = 1;
    private static final int VERSION = 2;

    private Main() {}

    public static void main(String[] arguments) {
        try {
            start(Options.of(arguments));
        } catch (IllegalArgumentException | IOException failure) {
            System.err.println("flags: " + failure.getMessage());
            System.exit(2);
        }
    }

    private static void start(Options options) throws IOException {
        long id = options.number("id");
        int version = options.has("version") ? (int) options.number("version") : VERSION;
        List<Member> members = members(options.text("members"));
        Member self = members.stream().filter(member -> member.id() == id).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("members= lacks member " + id));
        GroupStart start = options.has("start")
                ? GroupStart.valueOf(options.text("start"))
                : GroupStart.NEW;
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(),
                (int) options.number("http")), 0);

        RaftHost host = RaftHost.builder(CLUSTER, id, Path.of(options.text("data")))
                .listen(self.addresses()).version(version).open();
        // So few entries that you see snapshots at once. A real service keeps the defaults.
        GroupConfig group = GroupConfig.builder(GROUP, start, members)
                .snapshotCount(20).catchUpEntries(5).build();
        Flags flags = new Flags(version);
        RaftNode<Boolean> node = host.start(group, new MemoryStateMachine<>(flags));
        node.addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                // The library has logged the failure. A supervisor starts the process again.
                failure.ifPresent(_ -> Runtime.getRuntime().halt(1));
            }
        });

        http.createContext("/", new Api(node, flags));
        http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        http.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            http.stop(1); // Open requests end first, while the member still runs.
            host.close();
        }));
    }

    /** From {@code 1=host:port,2=host:port}. */
    private static List<Member> members(String list) {
        return Options.of(list.split(",")).values().entrySet().stream()
                .map(one -> Member.of(Long.parseLong(one.getKey()), one.getValue()))
                .sorted(Comparator.comparingLong(Member::id)).toList();
    }
}
