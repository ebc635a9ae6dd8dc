// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;

/**
 * The bean that stops the member at the right moment. Spring destroys a bean after those that use
 * it, and before those that it uses. So the host hands leadership over after the last user of the
 * node has ended, and before the state machine's bean closes its files. Immutable.
 */
record RunningGroup(RaftHost host, RaftNode<?> node) implements AutoCloseable {
    @Override
    public void close() {
        host.close();
    }
}
