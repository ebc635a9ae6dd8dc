// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import io.jangada.client.RaftClient;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** The command line. Each command runs until you end it, or until it loses its lock. */
public final class Main {
    private static final Duration TTL = Duration.ofSeconds(Long.getLong("coordinator.ttlSeconds", 10));
    private static final String USAGE = """
            usage: coordinator HOST:PORT,... host NUMBER DIRECTORY
                   coordinator HOST:PORT,... lock NAME HOLDER | join SERVICE HOLDER | watch NAME | watch SERVICE/""";

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        try {
            if (arguments.length < 3 || arguments.length != (arguments[1].equals("watch") ? 3 : 4)) {
                throw new IllegalArgumentException(USAGE);
            }
            run(members(arguments[0]), arguments[1], arguments[2], arguments[arguments.length - 1]);
        } catch (CancellationException lost) {
            System.out.println(lost.getMessage());
        } catch (IOException | CallException | ExecutionException | IllegalArgumentException failure) {
            System.err.println(failure.getMessage());
        }
        System.exit(1);
    }

    /** The hosts have the numbers 1, 2, 3 and so on, in the order of their addresses. */
    static List<Member> members(String addresses) {
        String[] each = addresses.split(",", -1);
        return IntStream.range(0, each.length).mapToObj(i -> Member.of(i + 1, each[i])).toList();
    }

    /** The client retries each request for a long time, so that holders and watchers outlast an outage. */
    static RaftClient.Builder client(List<Member> members) {
        return RaftClient.builder(Protocol.CLUSTER, members.stream().map(Host::clientAddress).toList())
                .timeout(Duration.ofDays(1));
    }

    private static void run(List<Member> members, String verb, String first, String last)
            throws IOException, CallException, ExecutionException, InterruptedException {
        if (verb.equals("host")) {
            Member self = members.stream().filter(member -> first.equals(Long.toString(member.id()))).findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("a host's number must be from 1 to " + members.size()));
            Host.start(self, members, Path.of(last));
            Thread.currentThread().join();
        }
        try (RaftClient client = client(members).open()) {
            var coordinator = new Coordinator(client.group(Protocol.GROUP, Protocol.SCHEMA), last, TTL);
            switch (verb) {
                case "lock" -> coordinator.withLock(first, Main::hold);
                case "join" -> coordinator.asMember(first, Main::hold);
                case "watch" -> coordinator.watch(first, locks -> System.out.println(locks.stream().map(Lock::holder).toList()));
                default -> throw new IllegalArgumentException(USAGE);
            }
        }
    }

    private static Void hold(long token) throws InterruptedException {
        System.out.println("holding token " + token);
        Thread.sleep(Long.MAX_VALUE);
        return null;
    }
}
