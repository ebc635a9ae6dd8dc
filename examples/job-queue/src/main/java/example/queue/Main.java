// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.client.RaftClient;
import io.jangada.client.service.AdminAccess;
import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.RaftHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A replicated job queue: its hosts, its workers, and commands for people. A host serves clients at the port after that of its peers. */
public final class Main {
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
                try (RaftClient client = client(arguments[1]).open()) {
                    run(client, arguments[0], arguments[2]);
                }
            } else {
                throw new IllegalArgumentException(USAGE);
            }
        } catch (IOException | CallException | IllegalArgumentException | IllegalStateException | NewerVersionException failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    private static void host(GroupStart start, long id, Path directory, List<Member> members)
            throws IOException, InterruptedException {
        Member self = members.stream().filter(member -> member.id() == id).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the list has no member " + Long.toHexString(id)));
        RaftHost host = RaftHost.builder(Protocol.CLUSTER, id, directory).listen(self.addresses()).version(Protocol.VERSION).open();
        Runtime.getRuntime().addShutdownHook(new Thread(host::close));
        QueueMachine machine = new QueueMachine(directory.resolve("queue.db"));
        var node = host.start(GroupConfig.builder(Protocol.GROUP, start, members).build(), machine.withSessions());
        ClientService.builder(host, service(self)).addresses(Main::service)
                .admin(AdminAccess.loopback().withExportDirectory(Files.createDirectories(directory.resolve("exports"))))
                .open().serve(node, Protocol.SCHEMA, machine.jobs()::count);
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

    static RaftClient.Builder client(String seeds) {
        return RaftClient.builder(Protocol.CLUSTER,
                Stream.of(seeds.split(",")).map(seed -> Member.of(1, seed).addresses().getFirst()).toList());
    }

    private static void run(RaftClient client, String verb, String argument) throws CallException, InterruptedException {
        var queue = client.group(Protocol.GROUP, Protocol.SCHEMA);
        switch (verb) {
            case "add" -> print(queue.call(new JobCommand.Add(argument)));
            case "cancel" -> print(queue.call(new JobCommand.Cancel(Long.parseLong(argument))));
            case "count" -> System.out.println(queue.read(Job.State.valueOf(argument.toUpperCase(Locale.ROOT))).value());
            case "work" -> new Worker(queue, Duration.ofSeconds(Integer.parseInt(argument))).run();
            default -> throw new IllegalArgumentException(USAGE);
        }
    }

    private static void print(Optional<Job> changed) {
        System.out.println(changed.map(job -> Long.toString(job.id())).orElse("no such open job"));
    }
}
