// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raftnode.Clock;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.trace.Moment;
import io.jangada.server.internal.trace.RequestTrace;
import io.jangada.server.internal.trace.RequestTrace.Way;
import java.time.Duration;

/**
 * Records when a request enters the Raft group and when it leaves it, for the request's timeline. Most requests arrive without a trace.
 * Such a request gets one only if it stays long in the group, so fast requests allocate nothing here. Thread-safe.
 */
final class RequestTracer {
    /** A request gets a trace after a tenth of the slow-request threshold, because its later steps may still make it slow. */
    private static final int THRESHOLD_DIVISOR = 10;

    private final Clock clock;
    private final long untracedNanosMax;

    RequestTracer(Clock clock, Duration slowRequestThreshold) {
        this.clock = clock;
        this.untracedNanosMax = slowRequestThreshold.toNanos() / THRESHOLD_DIVISOR;
    }

    /** Records that a request of {@code caller} enters the group. */
    void begin(Caller caller, Timing timing, Way way, long nowNanos) {
        RequestTrace trace = timing.trace();
        if (trace != RequestTrace.NONE) {
            trace.begin(way, caller.user(), Moment.here(nowNanos));
        }
    }

    /**
     * Records that the request leaves the group.
     *
     * @param index the index of the entry or of the read; 0 if the request failed
     */
    void end(Caller caller, Timing timing, Way way, long begunNanos, long index) {
        long nowNanos = clock.nanos();
        RequestTrace trace = timing.trace();
        if (trace != RequestTrace.NONE) {
            trace.end(index, Moment.here(nowNanos));
        } else if (nowNanos - begunNanos > untracedNanosMax) {
            RequestTrace late = new RequestTrace();
            late.begin(way, caller.user(), new Moment(begunNanos, ""));
            late.end(index, Moment.here(nowNanos));
            timing.becameSlow(late);
        }
    }
}
