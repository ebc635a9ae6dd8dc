// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The same steps with each library. */
@Timeout(300)
class CounterTest {
    private final List<Counter> members = new ArrayList<>();

    interface Library {
        Counter start(int position, List<Integer> ports, Path directory) throws IOException;
    }

    static Stream<Named<Library>> libraries() {
        return Stream.of(Named.of("Jangada", JangadaCounter::new),
                Named.of("Ratis", RatisCounter::new), Named.of("SOFAJRaft", JraftCounter::new));
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void theSumOutlivesARestartOfAllMembers(Library library, @TempDir Path directory)
            throws Exception {
        List<Integer> ports = freePorts(3);
        start(library, ports, directory);
        // A call that failed may have been applied, so its repetition may add once more.
        long first = atLeader(leader -> leader.add(5));
        long sum = atLeader(leader -> leader.add(7));
        assertTrue(first >= 5 && sum >= first + 7, first + ", then " + sum);

        stop();
        start(library, ports, directory);

        assertEquals(sum, atLeader(Counter::sum));
    }

    private void start(Library library, List<Integer> ports, Path directory) throws IOException {
        for (int i = 0; i < ports.size(); i++) {
            members.add(library.start(i, ports, directory.resolve("member" + i)));
        }
    }

    @AfterEach
    void stop() throws Exception {
        while (!members.isEmpty()) {
            members.removeLast().close();
        }
    }

    interface Call {
        long at(Counter leader) throws Exception;
    }

    private long atLeader(Call call) throws Exception {
        while (true) {
            for (Counter member : members) {
                try {
                    if (member.isLeader()) {
                        return call.at(member);
                    }
                } catch (IOException | CompletionException leaderChanged) {
                    System.out.println("again after " + leaderChanged);
                }
            }
            Thread.sleep(100);
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : held) {
            socket.close();
        }
        return held.stream().map(ServerSocket::getLocalPort).toList();
    }
}
