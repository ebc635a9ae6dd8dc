// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.micrometer.MicrometerMetrics;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftNode;

/**
 * The starter's group. It stops the member, if {@link HostLifecycle} has not. Spring destroys a bean after those that use it, and before
 * those that it uses. So the member stops after the last user of the node, and before the state machine's bean closes its files. Immutable.
 */
record RunningGroup(HostShutdown shutdown, long number, RaftNode<?> node, RaftMetrics metrics)
        implements
            AutoCloseable {
    /** Registers the gauges. Call it once the host is open: reading a gauge would open it. */
    void watch() {
        if (metrics instanceof MicrometerMetrics meters) {
            meters.watch(number, node);
        }
    }

    @Override
    public void close() {
        shutdown.run();
    }
}
