// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The frames of version 1, compared with those of release 11432c9b. */
class ReleasedProtocolTest {
    private static final Bytes BODY = Bytes.utf8("body");
    private static final List<HostAddress> HOSTS = List.of(
            new HostAddress(1, new HostPort("::1", 2381)),
            new HostAddress(-2, new HostPort("host.example", 1)));

    @Test
    void eachMessageKeepsItsFrame() throws IOException {
        Properties released = new Properties();
        try (InputStream in = getClass().getResourceAsStream("11432c9b.properties")) {
            released.load(in);
        }
        var codec = new EmbeddedChannel();
        Frames.addTo(codec.pipeline(), Frames.MESSAGE_BYTES_MAX);

        Map<String, ClientMessage> samples = samples();
        assertThat(samples).containsOnlyKeys(released.stringPropertyNames());
        samples.forEach((name, message) -> {
            String frame = released.getProperty(name);
            assertThat(encode(codec, message)).as(name).isEqualTo(frame);
            codec.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(frame)));
            assertThat(codec.<ClientMessage>readInbound()).isEqualTo(message);
        });
    }

    private static Map<String, ClientMessage> samples() {
        Map<String, ClientMessage> samples = new TreeMap<>();
        samples.put("hello", new ClientMessage.Hello(1, 2, -7));
        samples.put("welcome", new ClientMessage.Welcome(1, 3, 4_096));
        samples.put("rejection", new ClientMessage.Rejection("why"));
        samples.put("working", new ClientMessage.Working());
        samples.put("open", request(new Operation.Open()));
        samples.put("call", request(new Operation.Call(7, 9, 8, BODY)));
        samples.put("read", request(new Operation.Read(Consistency.LINEARIZABLE, BODY)));
        samples.put("staleRead", request(
                new Operation.Read(new Consistency.Stale(7, Duration.ofMillis(2_500)), BODY)));
        samples.put("opened", new ClientMessage.Reply(4,
                new Placement(1, Placement.stampOf(HOSTS), HOSTS), new Outcome.Opened(7)));
        samples.put("done", new ClientMessage.Reply(4, Placement.NONE, new Outcome.Done(9, BODY)));
        for (Failure failure : EnumSet.range(Failure.NOT_HERE, Failure.REJECTED)) {
            samples.put("failed." + failure,
                    new ClientMessage.Reply(4, Placement.NONE, new Outcome.Failed(failure, "why")));
        }
        return samples;
    }

    private static ClientMessage request(Operation operation) {
        return new ClientMessage.Request(4, 5, 6, operation);
    }

    private static String encode(EmbeddedChannel codec, ClientMessage message) {
        codec.writeOutbound(message);
        codec.runPendingTasks();
        var frame = new StringBuilder();
        while (!codec.outboundMessages().isEmpty()) {
            ByteBuf part = codec.readOutbound();
            frame.append(ByteBufUtil.hexDump(part));
            part.release();
        }
        return frame.toString();
    }
}
