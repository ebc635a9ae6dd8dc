// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.member;

import com.google.protobuf.MessageLite;
import io.jangada.raftnode.ProposalResult;
import io.jangada.server.error.EtcdError;
import io.jangada.server.trace.Moment;
import io.jangada.server.trace.RequestTrace;
import org.jspecify.annotations.Nullable;

/**
 * An answer that takes the notes on its request along, to where its timeline is made.
 *
 * @param answer to the request
 * @param notes on it
 */
record NotedAnswer(LocalMember.Answer answer, RequestTrace notes) implements LocalMember.Answer {

    /** The answer to a proposal that ends with {@code result} on this thread, at {@code nanos}. */
    static NotedAnswer of(LocalMember.Answer answer, RequestTrace notes,
            @Nullable ProposalResult<?> result, long nanos) {
        notes.end(result instanceof ProposalResult.Applied<?> applied ? applied.id().index() : 0,
                Moment.here(nanos));
        return new NotedAnswer(answer, notes);
    }

    @Override
    public void done(MessageLite response, long revision) {
        notes.context().run(() -> answer.done(response, revision));
    }

    @Override
    public void failed(EtcdError error) {
        notes.context().run(() -> answer.failed(error));
    }
}
