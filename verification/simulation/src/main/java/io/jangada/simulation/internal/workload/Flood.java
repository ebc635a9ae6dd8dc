// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.grpc.Status;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthGrpc;
import io.jangada.checker.history.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** A client that leaks streams until its member has no memory for them. It closes them a moment later. */
final class Flood {
    /** A quarter of it is for open calls, at 2 KiB each. */
    static final long HEAP_BYTES = 2 << 20;
    private static final int STREAM_COUNT = 300;
    private static final Duration HOLD = Duration.ofMillis(500);

    private final Script script;
    private int shedCount;

    Flood(Script script) {
        this.script = script;
    }

    Job job() {
        return Job.all(Collections.nCopies(STREAM_COUNT, this::leak));
    }

    /** Floods a healthy cluster while {@code modest} clients have one call open each. */
    Job among(List<Script> modest) {
        return job().beside(Job.all(modest.stream().map(one -> put(one).times(8)).toList()))
                .then(done -> {
                    check(shedCount > 0, "a member has kept " + STREAM_COUNT + " streams");
                    done.run();
                });
    }

    private void leak(Runnable done) {
        script.client().openAtOnce(HealthGrpc.getWatchMethod(), call -> {
            call.listen(_ -> {}, status -> {
                shedCount += status.equals(Status.CANCELLED) ? 0 : 1;
                done.run();
            });
            call.send(HealthCheckRequest.getDefaultInstance());
            script.stage().later(HOLD, call::cancel);
        });
    }

    private Job put(Script modest) {
        return done -> modest.send(modest.put("modest", 0, 0), response -> {
            check(response instanceof Response.Done, "a modest client got " + response);
            done.run();
        });
    }

    private void check(boolean holds, String seen) {
        if (!holds) {
            throw script.stage().broken("a full member sheds its heaviest client", seen);
        }
    }
}
