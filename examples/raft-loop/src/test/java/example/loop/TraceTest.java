// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.network.Courier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TraceTest {
    @Test
    void theReadmeShowsTheLeadersStepsOfAPut() throws IOException {
        var cluster = new VirtualCluster(1, Courier.PROMPT).bootstrap(3, " --trace");
        cluster.settle();
        cluster.member(1).node.campaign();
        cluster.leader();

        var printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            cluster.await(cluster.put(1, "/keys/pear", 0));
            cluster.tick();
        } finally {
            System.setOut(out);
        }

        assertEquals(ofMember1(Files.readString(Path.of("README.md"))),
                ofMember1(printed.toString(UTF_8)));
    }

    private static String ofMember1(String text) {
        return String.join("\n", text.lines().filter(line -> line.startsWith("1  ")).toList());
    }
}
