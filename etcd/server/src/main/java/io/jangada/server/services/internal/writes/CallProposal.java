// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.services.internal.writes;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.call.internal.RequestContext;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;

/** A proposal for a client's call. It carries the context to the member, which records the proposal in the call's timeline. Immutable. */
public record CallProposal(RequestContext context,
        LocalMember.Answer answer) implements LocalMember.Answer, RequestContext.Carrier {
    /** Proposes {@code request} in the name of the call's user. Any thread. */
    public static void begin(LocalMember member, RequestContext call, InternalRaftRequest request,
            LocalMember.Answer answer) {
        member.propose(call.permit().caller(), request, new CallProposal(call, answer));
    }

    @Override
    public void done(MessageLite response, long revision) {
        answer.done(response, revision);
    }

    @Override
    public void failed(EtcdError error) {
        answer.failed(error);
    }
}
