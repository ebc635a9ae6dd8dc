// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.raftnode.Clock;
import io.netty.channel.ChannelHandlerContext;

/** Finds the clock of a connection. {@code EventExecutor.ticker} is missing from Netty 4.1, which Spring Boot 3 uses. Thread-safe. */
final class LoopClock {
    private LoopClock() {}

    /** The system's clock, unless the loop of {@code context} keeps its own time, as in the simulator. */
    static Clock of(ChannelHandlerContext context) {
        return context.executor() instanceof Clock own ? own : System::nanoTime;
    }
}
