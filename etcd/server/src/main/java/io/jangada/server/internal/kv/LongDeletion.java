// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.member.LocalMember;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a deletion that returns more key-values than memory can hold. No member held them when it applied the deletion: this member
 * reads them afterwards, from the revision before. Immutable.
 *
 * @param deleted the number of deleted keys
 * @param revision of the deletion
 */
record LongDeletion(LocalMember member, AccessControl access, Caller caller,
        DeleteRangeRequest request, long deleted, long revision)
        implements
            LongRead {

    @Override
    public Plan plan(ReadView view, Allowance allowance) {
        Pieces head = new Pieces().add(DeleteRangeResponse.newBuilder()
                .setHeader(member.header(revision)).setDeleted(deleted).build().toByteString());
        if (deleted == 0) {
            return () -> Optional.of(head); // The revision belongs to an earlier write.
        }
        TxnCall.requirePermission(access, caller,
                List.of(new KeyRange(request.getKey(), request.getRangeEnd())));
        Measurement found = new Measurement(view, RangeRequest.newBuilder().setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd()).setRevision(revision - 1).build());
        return () -> found.step()
                ? Optional.of(head.add(DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, found))
                : Optional.empty();
    }
}
