// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.RangeResult;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.KvMessages;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.apply.TxnReader;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A transaction that only reads. Like a range, it needs no log entry (etcd: Txn). Immutable. */
record TxnCall(LocalMember member, PageCounts counts, AccessControl access, Supplier<Caller> caller,
        TxnRequest request)
        implements
            Read<TxnResponse>,
            LongRead {

    @Override
    public TxnResponse whole(MeteredView metered, Allowance allowance) {
        ReadView view = metered.unmetered();
        List<KeyRange> ranges = new ArrayList<>();
        TxnResponse response = reader(view, metered, ranges, allowance).read(request);
        requirePermission(access, requireCurrent(access, caller), ranges);
        return response.toBuilder().setHeader(member.header(view.revision())).build();
    }

    @Override
    public StatusRuntimeException tooLarge() {
        return EtcdError.REQUEST_TOO_LARGE.exception();
    }

    @Override
    public Plan plan(ReadView view, Allowance allowance) {
        return () -> {
            List<KeyRange> ranges = new ArrayList<>();
            Pieces all = pieces(view, reader(view, RangeReader.Source.of(view), ranges, allowance),
                    request,
                    member.header(view.revision()), ranges);
            requirePermission(access, requireCurrent(access, caller), ranges);
            return Optional.of(all);
        };
    }

    private Pieces pieces(ReadView view, TxnReader reader, TxnRequest txn,
            ResponseHeader header, List<KeyRange> ranges) {
        boolean succeeds = reader.succeeds(txn);
        Pieces all = new Pieces().add(TxnResponse.newBuilder().setHeader(header)
                .setSucceeded(succeeds).build().toByteString());
        for (RequestOp op : TxnReader.branch(txn, succeeds)) {
            Pieces one = new Pieces();
            if (op.hasRequestTxn()) {
                one.add(ResponseOp.RESPONSE_TXN_FIELD_NUMBER, pieces(view, reader,
                        op.getRequestTxn(), KvMessages.header(0), ranges));
            } else {
                RangeRequest range = op.getRequestRange();
                reader.check(range);
                ranges.add(new KeyRange(range.getKey(), range.getRangeEnd()));
                one.add(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER,
                        new RangeRead(member, counts, range).pieces(view,
                                KvMessages.header(view.revision()), reader.allowance()));
            }
            all.add(TxnResponse.RESPONSES_FIELD_NUMBER, one);
        }
        return all;
    }

    private static TxnReader reader(ReadView view, RangeReader.Source source, List<KeyRange> ranges,
            Allowance allowance) {
        return new TxnReader(new RangeReader.Source() {
            @Override
            public RangeResult range(KeyRange range, RangeOptions options) {
                ranges.add(range);
                return source.range(range, options);
            }

            @Override
            public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
                ranges.add(range);
                return source.page(range, options, bytesMax);
            }
        }, view.revision(), view.compactRevision(), allowance);
    }

    /**
     * Checks the permissions again after the read, with the current users and roles. They are at least as new as the data that was read.
     *
     * @throws RequestRejected if {@code caller} may not read {@code ranges}
     */
    static void requirePermission(AccessControl access, Caller caller, List<KeyRange> ranges) {
        for (KeyRange range : ranges) { // Reading and watching need the same permission.
            access.refusal(caller, WatchCreateRequest.newBuilder().setKey(range.key())
                    .setRangeEnd(range.rangeEnd()).build()).ifPresent(refusal -> {
                        throw new RequestRejected(refusal);
                    });
        }
    }

    /**
     * Identifies the caller again after the read.
     *
     * @throws RequestRejected if a change of users or roles has outdated its credential
     */
    static Caller requireCurrent(AccessControl access, Supplier<Caller> renewed) {
        AuthState now = access.state(); // Read first, so that a change in between cannot make the caller look old.
        Caller caller = renewed.get();
        // A caller without a token has no revision that could be old. It gets here only if it has read no key (etcd: doSerialize).
        if (now.enabled() && caller.authRevision() != 0
                && Long.compareUnsigned(caller.authRevision(), now.revision()) < 0) {
            throw new RequestRejected(EtcdError.AUTH_OLD_REVISION);
        }
        return caller;
    }
}
