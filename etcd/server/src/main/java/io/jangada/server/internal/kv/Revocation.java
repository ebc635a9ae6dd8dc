// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokePart;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;

/**
 * A client's revocation of a lease. One entry deletes only a limited number of keys. If the entry's own result says that the lease has
 * more, the next entry continues with the same lease, and never with a later one that has its ID. Immutable.
 *
 * @param grantIndexMax the index of the entry that has deleted the first keys; 0 before that
 */
public record Revocation(LocalMember member, RequestContext call, LeaseRevokeRequest request,
        long grantIndexMax, LocalMember.Answer answer) implements LocalMember.Answer {

    /** Revokes a lease for {@code call}. Any thread. */
    public static void begin(LocalMember member, RequestContext call, LeaseRevokeRequest request,
            LocalMember.Answer answer) {
        new Revocation(member, call, request, 0, answer).propose();
    }

    private void propose() {
        RevocationAdmission.nextEntry(member,
                InternalRaftRequest.newBuilder().setLeaseRevoke(request)
                        .setGrantIndexMax(grantIndexMax).build(),
                next -> member.propose(call, next, this), this::failed);
    }

    @Override
    public void done(MessageLite response, long revision) {
        switch (response) {
            case LeaseRevokePart part -> continueAfter(part.getIndex());
            case TxnResponse _ -> continueAfter(member.status().commit());
            default -> answer.done(response, revision);
        }
    }

    private void continueAfter(long index) {
        new Revocation(member, call, request, grantIndexMax == 0 ? index : grantIndexMax, answer)
                .propose();
    }

    @Override
    public void failed(EtcdError error) {
        if (grantIndexMax == 0) {
            answer.failed(error);
        } else if (error == EtcdError.LEASE_NOT_FOUND) { // Another client or the leader has finished it.
            answer.done(LeaseRevokeResponse.getDefaultInstance(), member.store().revision());
        } else { // Keys are deleted already, so the error must not look like a refusal.
            answer.failed(error.isRefusal() ? EtcdError.TIMEOUT : error);
        }
    }
}
