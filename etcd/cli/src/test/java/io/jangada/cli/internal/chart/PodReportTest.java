// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.internal.http.SmallHttpServer;
import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodReportTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | {"name": "db-1", "proposal": "c", "waiting": "why"} | Empty[name=db-1, proposal=c, waiting=why]
            200 | {"name": "db-2", "proposal": "c", "waiting": "why"} | Silent[reason=a different pod
            404 | not found                                           | Silent
            503 | the member is starting                              | Silent
            200 | <html> a page </html>                               | Silent
            200 | ''                                                  | Silent
            200 | {"name": {}}                                        | Silent
            200 | {"name": "db-1"}                                    | Silent
            200 | {"name": "db-1", "members": []}                     | Silent
            200 | []                                                  | Silent
            200 | {"name": "db-1", "members": [                       | Silent
            200 | {"name": "db-1", "members": 3}                      | Silent
            """)
    void onlyACompleteAnswerOfTheRightPodCounts(int status, String body, String report)
            throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        int port = FreePorts.reserve(1).getFirst();
        var pod = new SmallHttpServer(new InetSocketAddress(host, port), "pod", call -> {
            try (call) {
                call.sendResponseHeaders(status, 0);
                call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        try (pod) {
            assertThat(PodReport.ask("db-1", host.getHostAddress(), port).toString())
                    .startsWith(report);
        }
    }
}
