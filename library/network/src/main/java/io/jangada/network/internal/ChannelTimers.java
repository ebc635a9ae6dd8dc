// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Timers that end with their connection. The loop's own timers would keep a closed connection in memory until they are due. */
public final class ChannelTimers {
    private ChannelTimers() {}

    /** Runs {@code task} on the loop of {@code owner} after {@code delay}, unless the channel closes first. Call it on that loop. */
    public static void schedule(Channel owner, Runnable task, long delay, TimeUnit unit) {
        Future<?> timer = owner.eventLoop().schedule(task, delay, unit);
        ChannelFutureListener cancel = _ -> timer.cancel(false);
        owner.closeFuture().addListener(cancel);
        timer.addListener(done -> {
            owner.closeFuture().removeListener(cancel);
            if (!done.isSuccess() && !done.isCancelled()) {
                owner.pipeline().fireExceptionCaught(done.cause()); // Netty only stores it in the future.
            }
        });
    }
}
