// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import com.google.protobuf.MessageLite;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.error.EtcdError;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request that may be proposed several times. Each attempt may take the whole request timeout, but the client must not wait
 * longer than that in total. So the first result counts, or the timeout. Thread-safe.
 */
final class InTime implements LocalMember.Answer {
    /** Null after the result: the timer cannot be cancelled, and must not keep the call in memory. */
    private final AtomicReference<LocalMember.@Nullable Answer> waiting;

    private InTime(LocalMember.Answer answer) {
        this.waiting = new AtomicReference<>(answer);
    }

    /**
     * Wraps {@code answer}, so that it gets one result. After {@code nanos} without a result, the client gets a timeout: the outcome is
     * unknown.
     */
    static LocalMember.Answer of(LocalMember.Answer answer, EventLoop loop, long nanos) {
        if (answer instanceof InTime) {
            return answer;
        }
        InTime once = new InTime(answer);
        loop.schedule(() -> once.failed(EtcdError.TIMEOUT), nanos);
        return once;
    }

    @Override
    public void done(MessageLite response, long revision) {
        LocalMember.Answer answer = waiting.getAndSet(null);
        if (answer != null) {
            answer.done(response, revision);
        }
    }

    @Override
    public void failed(EtcdError error) {
        LocalMember.Answer answer = waiting.getAndSet(null);
        if (answer != null) {
            answer.failed(error);
        }
    }
}
