// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.member;

import com.google.protobuf.MessageLite;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.error.EtcdError;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The answer to a request that may be proposed several times. Each attempt may take the whole request timeout, but the client must not wait
 * longer than that in total. So the first result counts, or the timeout. Thread-safe.
 */
final class InTime implements LocalMember.Answer {
    private final LocalMember.Answer answer;
    private final AtomicBoolean answered = new AtomicBoolean();

    private InTime(LocalMember.Answer answer) {
        this.answer = answer;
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
        if (answered.compareAndSet(false, true)) {
            answer.done(response, revision);
        }
    }

    @Override
    public void failed(EtcdError error) {
        if (answered.compareAndSet(false, true)) {
            answer.failed(error);
        }
    }
}
