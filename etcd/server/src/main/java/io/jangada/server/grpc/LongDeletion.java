// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.auth.AccessGuard;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.List;

/**
 * The answer to a deletion that returns more key-values than memory can hold. No member held them when it applied the deletion: this member
 * reads them afterwards, from the revision before. Immutable.
 *
 * @param deleted the number of deleted keys
 * @param revision of the deletion
 */
record LongDeletion(LocalMember member, AccessGuard access, Caller caller,
        DeleteRangeRequest request, long deleted, long revision)
        implements
            PlannedCall.Read<DeleteRangeResponse> {

    @Override
    public DeleteRangeResponse whole(ReadView view, Allowance allowance) {
        throw new RequestRejected(EtcdError.REQUEST_TOO_LARGE);
    }

    @Override
    public Pieces pieces(ReadView view, Allowance allowance) {
        KeyRange told = new KeyRange(request.getKey(), request.getRangeEnd());
        TxnCall.requirePermission(access, caller, List.of(told));
        Pieces all = new Pieces().add(DeleteRangeResponse.newBuilder()
                .setHeader(member.header(revision)).setDeleted(deleted).build().toByteString());
        RangeRequest before = RangeRequest.newBuilder().setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd()).setRevision(revision - 1).build();
        PlannedRange.Measured found = PlannedRange.Measured.of(view, before);
        return all.add(DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, before, found.count(),
                found.bytes());
    }

    /** The keys are already deleted. So the client must get an error that does not look like a refusal. */
    @Override
    public EtcdError refusal(EtcdError error) {
        return EtcdError.TIMEOUT;
    }
}
