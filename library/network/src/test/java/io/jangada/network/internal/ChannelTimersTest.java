// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChannelTimersTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @Test
    void timerLeavesTheLoopWhenItsChannelCloses() {
        ChannelTimers.schedule(channel, () -> {}, 1, TimeUnit.HOURS);
        assertThat(channel.runScheduledPendingTasks()).isPositive();
        var _ = channel.pipeline().close(); // The channel's own method would cancel all timers.
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    }

    @Test
    void errorOfATimerReachesThePipeline() {
        ChannelTimers.schedule(channel, () -> {
            throw new NoSuchMethodError("planted");
        }, 0, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThatThrownBy(channel::checkException).hasMessage("planted");
    }
}
