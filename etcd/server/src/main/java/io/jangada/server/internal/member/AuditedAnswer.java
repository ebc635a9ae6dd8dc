// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.error.EtcdError;

/** Tells the audit the outcome of a proposal, which the client may no longer wait for. Immutable. */
record AuditedAnswer(Audit audit, LocalMember.Answer answer) implements LocalMember.Answer {
    /** The answer for {@code entry}, which the caller must propose now. */
    static LocalMember.Answer of(Audit audit, InternalRaftRequest entry,
            LocalMember.Answer answer) {
        if (audit.equals(Audit.NONE)) {
            return answer;
        }
        audit.proposed(entry);
        return new AuditedAnswer(audit, answer);
    }

    @Override
    public void done(MessageLite response, long revision) {
        audit.applied(response, revision);
        try {
            answer.done(response, revision);
        } finally {
            audit.settled();
        }
    }

    @Override
    public void failed(EtcdError error) {
        audit.failed(error);
        try {
            answer.failed(error);
        } finally {
            audit.settled();
        }
    }
}
