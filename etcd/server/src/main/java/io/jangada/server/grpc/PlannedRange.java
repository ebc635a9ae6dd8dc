// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.Listing;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.member.LocalMember;

/** A range with a sort order or with filters. Immutable. */
record PlannedRange(LocalMember member, RangeRequest request)
        implements
            PlannedCall.Read<RangeResponse> {

    /** The size of the pages in which a range is measured. */
    private static final int PAGE_BYTES = 1 << 20;

    @Override
    public RangeResponse whole(ReadView view, Allowance allowance) {
        return RangeReader.read(RangeReader.Source.of(view), request, allowance)
                .setHeader(member.header(view.revision())).build();
    }

    @Override
    public Pieces pieces(ReadView view, Allowance allowance) {
        return pieces(view, request, member.header(view.revision()), allowance);
    }

    /** The answer to any range. Uses {@code allowance} for what must stay in memory until the answer is sent. */
    static Pieces pieces(ReadView view, RangeRequest asked, ResponseHeader header,
            Allowance allowance) {
        RangeRequest range = asked.getRevision() > 0
                ? asked
                : asked.toBuilder().setRevision(view.revision()).build();
        Pieces all = new Pieces().add(
                RangeResponse.newBuilder().setHeader(header).build().toByteString());
        boolean isShort = range.getCountOnly();
        if (isShort || (!RangeReader.isInOrder(range) && !Listing.isPossible(range))) {
            return all.add(RangeReader.read(RangeReader.Source.of(view), range, allowance).build()
                    .toByteString());
        }
        if (RangeReader.isInOrder(range)) {
            return inOrder(view, range, all);
        }
        Listing listing = Listing.of(view, range, allowance);
        return all
                .add(RangeResponse.KVS_FIELD_NUMBER, range, listing.keys(), listing.bytes())
                .add(end(listing.hasMore(), listing.count()));
    }

    private static Pieces inOrder(ReadView view, RangeRequest range, Pieces all) {
        Measured found = Measured.of(view, range);
        return all.add(RangeResponse.KVS_FIELD_NUMBER, range, found.count, found.bytes)
                .add(end(found.hasMore, found.hasMore
                        ? found.count + RangeReader.count(view, found.rest)
                        : found.count));
    }

    /**
     * The size of the key-values that answer a range in the order of keys.
     *
     * @param bytes the total length of their encodings, each with its length before it
     * @param rest the range after them
     */
    record Measured(long count, long bytes, boolean hasMore, RangeRequest rest) {
        static Measured of(ReadView view, RangeRequest range) {
            long limit = range.getLimit();
            long count = 0;
            long bytes = 0;
            RangeRequest rest = range;
            RangeSize size;
            do {
                size = RangeReader.measure(view, rest, limit == 0 ? 0 : limit - count, PAGE_BYTES);
                count += size.count();
                bytes += size.bytes();
                rest = size.hasMore() ? RangeReader.after(rest, size.last()) : rest;
            } while (size.hasMore() && count != limit);
            return new Measured(count, bytes, size.hasMore(), rest);
        }
    }

    private static ByteString end(boolean hasMore, long count) {
        return RangeResponse.newBuilder().setMore(hasMore).setCount(count).build().toByteString();
    }
}
