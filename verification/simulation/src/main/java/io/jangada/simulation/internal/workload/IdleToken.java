// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.kit.Stage;
import java.time.Duration;

/** A client logs in, and comes back shortly before or after its token expires. */
record IdleToken(Script script, Setup setup) {
    /** A JWT counts whole seconds, and a simple token's TTL begins when each member applies it. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    void start(Runnable done) {
        long begunNanos = script.stage().nanos();
        Duration idle = script.chance().once(3) ? MARGIN : setup.tokenTtl().plus(MARGIN);
        Job logIn = script.client()::logIn;
        logIn.then(script.pause(idle)).start(
                () -> script.client().callOnce(KVGrpc.getRangeMethod(), Client.PROBE, reply -> {
                    check(begunNanos, idle, reply);
                    done.run();
                }));
    }

    /* After trouble, a member may apply the entry of a simple token late, again or never. */
    private void check(long begunNanos, Duration idle, Reply<?> reply) {
        Stage stage = script.stage();
        boolean isExact = !setup.signMethod().equals(Setup.SIMPLE_TOKENS)
                || stage.troubleSince(begunNanos) == Stage.Trouble.NONE;
        boolean isYoung = stage.nanos() - begunNanos < setup.tokenTtl().minus(MARGIN).toNanos();
        boolean isOld = idle.compareTo(setup.tokenTtl()) > 0;
        if (isExact && (isOld ? reply.isOk() : isYoung && reply.is(EtcdError.INVALID_AUTH_TOKEN))) {
            throw stage.broken("a token lasts for its TTL",
                    "a read after " + idle.toSeconds() + " s got " + reply.status());
        }
    }
}
