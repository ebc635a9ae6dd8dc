// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.FairLimit;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.Operation;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongFramesTest {
    private static final int BYTES = 2 * LongFrames.FREE_BYTES_MAX;

    private final FairLimit total = new FairLimit(BYTES);
    private final List<Object> events = new ArrayList<>();
    private final EmbeddedChannel slow = channel();
    private final EmbeddedChannel other = channel();

    LongFramesTest() {
        slow.writeInbound(frame(1, BYTES).readSlice(100));
    }

    @Test
    void incompleteFrameTakesTheMemoryAndOnlyLongFramesAreDropped() {
        trickle(Unpooled.wrappedBuffer(frame(2, BYTES), frame(3, 10)));

        assertThat(events).containsExactly(new LongFrames.Dropped(2));
        assertThat(other.inboundMessages()).containsExactly(request(3, 10));
        assertThat(total.maybeTake(7, 10)).as("memory for a complete request").isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memoryIsFreeAfterTheEndOfTheFrameOrOfItsConnection(boolean isCompleted) {
        if (isCompleted) {
            assertThat(slow.writeInbound(frame(1, BYTES).skipBytes(100))).isTrue();
        } else {
            slow.finishAndReleaseAll();
        }

        trickle(frame(2, BYTES));

        assertThat(other.inboundMessages()).containsExactly(request(2, BYTES));
    }

    @Test
    void damagedFrameIsNotTakenForADroppedRequest() {
        assertThatThrownBy(() -> trickle(frame(2, BYTES).setByte(10, 1)))
                .hasMessageContaining("wrong checksum");
        assertThat(events).isEmpty();
    }

    @Test
    void silenceIsAnErrorOnlyWithinALongFrame() {
        slow.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        other.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);

        assertThatThrownBy(slow::checkException)
                .hasMessageContaining("timed out waiting for the rest");
        other.checkException();
    }

    private void trickle(ByteBuf bytes) {
        while (bytes.isReadable()) {
            other.writeInbound(bytes.readBytes(1));
        }
    }

    private EmbeddedChannel channel() {
        EmbeddedChannel channel = new EmbeddedChannel(
                new LongFrames(new ByteBudget(total), 2 * BYTES));
        Frames.addTo(channel.pipeline(), 2 * BYTES);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                events.add(event);
            }
        });
        return channel;
    }

    private static ClientMessage request(long id, int bytes) {
        return new ClientMessage.Request(id, 7, 0,
                new Operation.Read(Consistency.LINEARIZABLE, Bytes.wrap(new byte[bytes])));
    }

    private ByteBuf frame(long id, int bytes) {
        EmbeddedChannel codec = channel();
        codec.writeOutbound(request(id, bytes));
        codec.runPendingTasks();
        return Unpooled.wrappedBuffer(codec.<ByteBuf>readOutbound(), codec.<ByteBuf>readOutbound());
    }
}
