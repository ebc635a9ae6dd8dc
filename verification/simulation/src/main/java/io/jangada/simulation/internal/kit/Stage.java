// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.seed.Chance;
import io.netty.channel.Channel;
import java.time.Duration;

/** A simulated cluster, as its clients see it. All clients share one loop. */
public interface Stage {
    /** What the run does to the cluster. */
    enum Trouble {
        NONE, CLEAN_STOP, FAULT
    }

    /** The clients' random choices. */
    Chance chance();

    /** The virtual time. */
    long nanos();

    /** Runs {@code task} on the clients' loop. Tasks without a delay keep their order. */
    void later(Duration delay, Runnable task);

    /** Connects {@code client} to a random member. The channel closes if that member does not listen. */
    Channel dial(long client);

    /** The worst trouble from {@code nanos} until now. */
    Trouble troubleSince(long nanos);

    /** Whether the cluster's settings or alarms may give {@code error} to any call that began at {@code nanos}. */
    boolean explains(EtcdError error, long nanos);

    /** Adds an event to the trace. */
    void tell(String what);

    /** Returns the exception that ends the run because {@code promise} is broken. */
    RuntimeException broken(String promise, String how);
}
