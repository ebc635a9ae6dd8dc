// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.Compression;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.wal.WalIdentity;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HostNetworkTest {
    /** Answerers run there, and so do the tasks of a node loop that sleeps. */
    @Test
    void theThreadOfTheNetworkIsShared() throws Exception {
        HostNetwork network = HostNetwork.of(new WalIdentity(7, 1),
                new HostSettings.Transport(null, List.of(new HostPort("127.0.0.1", 0)), null,
                        Compression.NONE, TcpLimits.DEFAULTS),
                Runnable::run, new SplittableRandom(1));
        try {
            assertThat(Objects.requireNonNull(network.own()).submit(() -> {
                Interrupts.clearAfter(Thread.currentThread()::interrupt);
                return Thread.interrupted();
            }).get()).isFalse();
        } finally {
            network.close();
        }
    }
}
