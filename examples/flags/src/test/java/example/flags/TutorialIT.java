// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The steps of README.md, with real processes on free ports. */
@Timeout(300)
class TutorialIT {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Integer, Process> running = new HashMap<>();
    private final List<Integer> ports = freePorts(8);
    @TempDir
    Path directory;

    TutorialIT() throws IOException {}

    @AfterEach
    void stopAll() throws InterruptedException {
        for (Process process : running.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void tutorial() throws Exception {
        startThreeProcesses();
        writeAndReadInThreeWays();
        makeSnapshots();
        upgradeOneByOne();
        replaceADeadMember();
    }

    private void startThreeProcesses() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, members(1, 2, 3), "version=1");
        }
        for (int id = 1; id <= 3; id++) {
            await(id, "GET /status", "200 leader=[123] .*");
        }
    }

    private void writeAndReadInThreeWays() throws Exception {
        String index = await(1, "POST /on?flag=dark", "200 on .*").replaceAll(".*=", "");

        assertEquals("on", value(2, ""));
        assertEquals("on", value(3, "&after=" + index));
        await(3, "GET /value?flag=dark&within=1000", "200 on .*");
        await(1, "POST /on?flag=a%20b", "400 a flag's name .*");
    }

    private void makeSnapshots() throws Exception {
        for (int i = 1; i <= 50; i++) {
            await(1, "POST /on?flag=f" + i, "200 on .*");
        }
        for (int id = 1; id <= 3; id++) {
            await(id, "GET /status", ".* log=\\d\\d\\.\\..*");
        }
    }

    private void upgradeOneByOne() throws Exception {
        for (int id = 1; id <= 3; id++) {
            assertEquals("503 not applied: OLDER_VERSION", call(1, "POST /toggle?flag=dark"));
            running.get(id).destroy();
            running.get(id).waitFor();
            start(id, members(1, 2, 3), "version=2");
            assertEquals("on", value(id, ""));
        }
        // Only a refused toggle may be repeated; the read shows what became of an unknown one.
        while (value(1, "").equals("on")) {
            await(1, "POST /toggle?flag=dark", "200 off .*|504 .*");
        }
        assertEquals("off", value(2, ""));
    }

    private void replaceADeadMember() throws Exception {
        running.get(3).destroyForcibly().waitFor();
        start(4, members(1, 2, 4), "start=JOIN");
        String status;
        while (!(status = await(1, "GET /status", "200 leader=[124] .*")).endsWith("[1, 2, 4]")) {
            int leader = Integer.parseInt(status.replaceAll(".*leader=(\\d).*", "$1"));
            call(leader, "POST /replace?dead=3&id=4&address=" + address(4));
            Thread.sleep(100);
        }

        // The log no longer has this flag: it came in a snapshot.
        await(4, "GET /value?flag=f1", "200 on .*");
        // Without member 4, member 1 would now be no majority.
        running.get(2).destroyForcibly().waitFor();
        await(4, "POST /on?flag=dark", "200 on .*");
    }

    private void start(int id, String members, String option) throws IOException {
        running.put(id, new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-jar", "target/flags.jar", "id=" + id,
                "http=" + ports.get(id + 3), "data=" + directory.resolve("m" + id), members, option)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target/m" + id + ".log")))
                .start());
    }

    private String members(int... ids) {
        return IntStream.of(ids).mapToObj(id -> id + "=" + address(id))
                .collect(Collectors.joining(",", "members=", ""));
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    /** The first answer that is no refusal. */
    private String value(int id, String consistency) throws InterruptedException {
        return await(id, "GET /value?flag=dark" + consistency, "200 .*").split(" ")[1];
    }

    /** Repeats the request until its answer matches: processes start, and leaders change. */
    private String await(int id, String request, String pattern) throws InterruptedException {
        String answer;
        while (!(answer = call(id, request)).matches(pattern)) {
            assertTrue(running.get(id).isAlive(), "member " + id + " has ended: see target/*.log");
            Thread.sleep(100);
        }
        return answer;
    }

    private String call(int id, String request) throws InterruptedException {
        String[] words = request.split(" ");
        URI uri = URI.create("http://127.0.0.1:" + ports.get(id + 3) + words[1]);
        try {
            HttpResponse<String> response = client.send(HttpRequest.newBuilder(uri)
                    .method(words[0], HttpRequest.BodyPublishers.noBody()).build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body().strip();
        } catch (IOException notYet) {
            return notYet.toString();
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
