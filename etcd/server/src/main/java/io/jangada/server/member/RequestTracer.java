// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.member;

import com.google.protobuf.MessageLite;
import io.jangada.raftnode.Clock;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember.Answer;
import io.jangada.server.trace.Moment;
import io.jangada.server.trace.RequestTrace;
import io.jangada.server.trace.RequestTrace.Way;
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

    /** Records that the request of this thread enters the group. Returns its trace, or {@link RequestTrace#NONE}. */
    RequestTrace begin(Way way, Caller caller, long nowNanos) {
        RequestTrace trace = RequestTrace.current();
        if (trace != RequestTrace.NONE) {
            trace.begin(way, caller.user(), Moment.here(nowNanos));
        }
        return trace;
    }

    /**
     * Records that a request leaves the group. Returns its trace, which may be new, or {@link RequestTrace#NONE}.
     *
     * @param begun the result of {@link #begin}, which got the same way, caller and time
     * @param index the index of the entry or of the read; 0 if the request failed
     */
    RequestTrace end(RequestTrace begun, Way way, Caller caller, long begunNanos, long index) {
        long nowNanos = clock.nanos();
        RequestTrace trace = begun;
        if (trace == RequestTrace.NONE) {
            if (nowNanos - begunNanos <= untracedNanosMax) {
                return RequestTrace.NONE;
            }
            trace = new RequestTrace();
            trace.begin(way, caller.user(), new Moment(begunNanos, ""));
        }
        trace.end(index, Moment.here(nowNanos));
        return trace;
    }

    /** Wraps {@code answer}, so that it runs with {@code trace} in gRPC's context. The code that makes the timeline looks there. */
    static Answer carry(RequestTrace trace, Answer answer) {
        return trace == RequestTrace.NONE ? answer : new TracedAnswer(trace, answer);
    }

    private record TracedAnswer(RequestTrace trace, Answer answer) implements Answer {
        @Override
        public void done(MessageLite response, long revision) {
            trace.context().run(() -> answer.done(response, revision));
        }

        @Override
        public void failed(EtcdError error) {
            trace.context().run(() -> answer.failed(error));
        }
    }
}
