// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the drain of a whole member. {@code Http2ServerTest} and {@code GatewayTest} test its steps in virtual time. */
@Tag("thorough")
class CleanStopTest {
    @Test
    void requestThatNeverArrivesDoesNotPreventTheStop(@TempDir Path folder) throws Exception {
        try (OneMember member = OneMember.start(folder);
                RawHttp2 client = connect(member)) {
            client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1,
                    RawHttp2.headers("etcdserverpb.KV/Put"));
            client.send(RawHttp2.PING, 0, 0, new byte[Long.BYTES]);
            await(client, RawHttp2.PING);
            long begunNanos = System.nanoTime();

            Thread stop = Thread.ofPlatform().start(member.server()::close);
            await(client, RawHttp2.GO_AWAY);
            stop.join();

            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(5));
            assertThat(member.server().stopped()).isCompleted();
        }
    }

    private static RawHttp2 connect(OneMember member) throws IOException {
        return new RawHttp2(member.server().clientAddresses().getFirst().getPort(), 1 << 16);
    }

    private static void await(RawHttp2 client, int type) throws IOException {
        while (client.read().orElseThrow().type() != type) {
            // Other frames do not matter.
        }
    }
}
