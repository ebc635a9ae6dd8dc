// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.simulation.internal.client.Client;
import java.time.Duration;

/** A new client of a healthy cluster sends twice as many reads at once as its rate limit allows. */
final class Burst {
    static final int REQUESTS_PER_SECOND = 30;

    private final Script script;
    private int servedCount;

    Burst(Script script) {
        this.script = script;
    }

    void start(Runnable done) {
        long begunNanos = script.stage().nanos();
        Job read = end -> script.client().call(KVGrpc.getRangeMethod(), Client.PROBE, reply -> {
            servedCount += reply.isOk() ? 1 : 0;
            end.run();
        });
        read.copies(2 * REQUESTS_PER_SECOND).start(() -> {
            Duration took = Duration.ofNanos(script.stage().nanos() - begunNanos);
            long servedMax = took.plusSeconds(1).multipliedBy(REQUESTS_PER_SECOND).toSeconds();
            if (servedCount < REQUESTS_PER_SECOND || servedCount > servedMax) {
                throw script.stage().broken("a client gets its rate",
                        servedCount + " reads passed in " + took.toMillis() + " ms");
            }
            done.run();
        });
    }
}
