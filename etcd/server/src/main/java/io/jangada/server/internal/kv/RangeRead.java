// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.Listing;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** A range, with any of its options. Immutable. */
record RangeRead(LocalMember member, PageCounts counts,
        RangeRequest request) implements Read<RangeResponse>, LongRead {

    @Override
    public Shape shape() {
        if (request.getRangeEnd().isEmpty()) {
            return Shape.KEY;
        }
        return isInOrder() ? Shape.LIST : Shape.OTHER;
    }

    private boolean isInOrder() {
        return !request.getCountOnly() && RangeReader.isInOrder(request);
    }

    @Override
    public RangeResponse whole(MeteredView view, Allowance allowance) {
        return (shape() == Shape.LIST
                ? list(view, allowance)
                : RangeReader.read(view, request, allowance))
                .setHeader(member.header(view.unmetered().revision())).build();
    }

    private RangeResponse.Builder list(MeteredView view, Allowance allowance) {
        RangePage page = view.first(request, Long.MAX_VALUE, allowance, Long.MAX_VALUE);
        List<KeyValue> found = page.keyValues();
        return RangeReader.response(page, page.hasMore()
                ? counts.count(view.unmetered(), request, found.size(), found.getLast().key())
                : found.size());
    }

    @Override
    public StatusRuntimeException tooLarge() {
        return EtcdError.TOO_MANY_REQUESTS.exception();
    }

    @Override
    public Plan plan(ReadView view, Allowance allowance) {
        return plan(view, member.header(view.revision()), allowance);
    }

    /** The pieces of the response with {@code header}, without a pause. */
    Pieces pieces(ReadView view, ResponseHeader header, Allowance allowance) {
        Plan plan = plan(view, header, allowance);
        Optional<Pieces> all;
        do {
            all = plan.step();
        } while (all.isEmpty());
        return all.get();
    }

    private Plan plan(ReadView view, ResponseHeader header, Allowance allowance) {
        Pieces head = new Pieces()
                .add(RangeResponse.newBuilder().setHeader(header).build().toByteString());
        if (!isInOrder()) {
            return () -> Optional.of(addSelected(view, allowance, head));
        }
        Measurement found = new Measurement(view, request);
        return () -> found.step() ? Optional.of(addMeasured(view, found, head)) : Optional.empty();
    }

    private Pieces addMeasured(ReadView view, Measurement found, Pieces head) {
        long count = found.hasMore()
                ? counts.count(view, request, found.count(), found.last())
                : found.count();
        return head.add(RangeResponse.KVS_FIELD_NUMBER, found).add(end(found.hasMore(), count));
    }

    private Pieces addSelected(ReadView view, Allowance allowance, Pieces head) {
        if (request.getCountOnly() || !Listing.isPossible(request)) {
            return head.add(RangeReader.read(RangeReader.Source.of(view), request, allowance)
                    .build().toByteString());
        }
        IntSummaryStatistics sizes = new IntSummaryStatistics();
        Listing listing = Listing.of(view, request, allowance, sizes);
        return head.add(request, listing, sizes.getMax())
                .add(end(listing.hasMore(), listing.count()));
    }

    private static ByteString end(boolean hasMore, long count) {
        return RangeResponse.newBuilder().setMore(hasMore).setCount(count).build().toByteString();
    }
}
