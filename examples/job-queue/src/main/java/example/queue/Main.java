// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.client.CallResult;
import io.jangada.client.RaftClient;
import io.jangada.client.ReadAnswer;
import io.jangada.client.service.AdminAccess;
import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.ResultCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A replicated job queue: its hosts, its workers, and commands for people. A host serves clients at the port after that of its peers. */
public final class Main {
    static final long CLUSTER = 7;
    static final long GROUP = 1;
    private static final String USAGE = """
            usage: job-queue host|join ID DIRECTORY ID=HOST:PORT,...
                   job-queue add SEEDS TEXT | cancel SEEDS JOB | count SEEDS STATE | work SEEDS LEASE-SECONDS""";

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        try {
            if (arguments.length == 4 && arguments[0].matches("host|join")) {
                host(arguments[0].equals("host") ? GroupStart.NEW : GroupStart.JOIN, Long.parseLong(arguments[1], 16),
                        Path.of(arguments[2]), Stream.of(arguments[3].split(",")).map(Main::member).toList());
            } else if (arguments.length == 3) {
                try (RaftClient client = client(arguments[1])) {
                    run(client, arguments[0], arguments[2]);
                }
            } else {
                throw new IllegalArgumentException(USAGE);
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    private static void host(GroupStart start, long id, Path directory, List<Member> members)
            throws IOException, InterruptedException {
        Member self = members.stream().filter(member -> member.id() == id).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the list has no member " + Long.toHexString(id)));
        RaftHost host = RaftHost.builder(CLUSTER, id, directory).listen(self.addresses()).version(Commands.VERSION).open();
        Runtime.getRuntime().addShutdownHook(new Thread(host::close));
        QueueMachine machine = new QueueMachine(directory.resolve("queue.db"));
        var node = host.start(GroupConfig.builder(GROUP, start, members).build(), machine.withSessions());
        ClientService.builder(host, service(self)).addresses(Main::service)
                .admin(AdminAccess.loopback().withExportDirectory(Files.createDirectories(directory.resolve("exports"))))
                .open().serve(node, ResultCodec.bytes(), machine.jobs()::count, new Commands());
        Thread.currentThread().join();
    }

    private static Member member(String text) {
        String[] parts = text.split("=", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException(text + " is not ID=HOST:PORT");
        }
        return Member.of(Long.parseLong(parts[0], 16), parts[1]);
    }

    private static HostPort service(Member member) {
        HostPort peers = member.addresses().getFirst();
        return new HostPort(peers.host(), peers.port() + 1);
    }

    static RaftClient client(String seeds) throws IOException {
        return RaftClient.builder(CLUSTER,
                Stream.of(seeds.split(",")).map(seed -> Member.of(1, seed).addresses().getFirst()).toList()).open();
    }

    private static void run(RaftClient client, String verb, String argument) {
        switch (verb) {
            case "add" -> print(client.call(GROUP, Bytes.utf8("add " + argument)).join());
            case "cancel" -> print(client.call(GROUP, Bytes.utf8("cancel " + argument), 2).join());
            case "count" -> print(client.read(GROUP, Consistency.LINEARIZABLE, Bytes.utf8(argument)).join());
            case "work" -> new Worker(client, Duration.ofSeconds(Integer.parseInt(argument))).run();
            default -> throw new IllegalArgumentException(USAGE);
        }
    }

    private static void print(Object result) {
        System.out.println(switch (result) {
            case CallResult.Applied applied -> applied.result().isEmpty() ? "no such open job" : applied.result().toUtf8();
            case ReadAnswer.Answered answered -> answered.value().toUtf8();
            default -> throw new IllegalStateException(result.toString());
        });
    }
}
