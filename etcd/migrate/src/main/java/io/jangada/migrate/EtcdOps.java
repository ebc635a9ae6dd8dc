// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.toolclient.reader.Side;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Arranges the writes of one revision so that they pass etcd's checks (etcd: checkTxnRequest, checkIntervals). Pure functions. */
final class EtcdOps {
    /** By default, the widths of the transactions on each path through a request may add up to this. */
    static final int PATH_MAX = 128;

    /** Two levels of this width fit into a path, with a comparison. */
    static final int WIDE = 62;

    /** With this width, a million operations need a path of 40. */
    static final int NARROW = 4;

    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();

    private EtcdOps() {}

    /**
     * Operations with the effect of {@code ops}. etcd refuses a put and a deletion of one key, but misses two cases, which the client must
     * have used. The deletion can come first if it reaches to the last key. It can come last if both are in transactions of their own.
     */
    static List<RequestOp> of(List<RequestOp> ops) {
        Set<ByteString> puts = ops.stream().filter(RequestOp::hasRequestPut)
                .map(op -> op.getRequestPut().getKey()).collect(Collectors.toSet());
        if (ops.stream().map(EtcdOps::firstDeleted).noneMatch(puts::contains)) {
            return ops;
        }
        List<RequestOp> apart = new ArrayList<>();
        boolean isCovered = false;
        ByteString previous = ByteString.EMPTY;
        for (RequestOp op : ops) {
            ByteString deleted = firstDeleted(op);
            puts.remove(op.getRequestPut().getKey());
            isCovered &= ORDER.compare(deleted, previous) > 0;
            previous = deleted;
            if (!isCovered) {
                isCovered = puts.contains(deleted);
                apart.add(inTxn(List.of(isCovered
                        ? RequestOp.newBuilder()
                                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(deleted).setRangeEnd(Side.ZERO))
                                .build()
                        : op)));
            }
        }
        return apart;
    }

    /* Empty for a put. */
    private static ByteString firstDeleted(RequestOp op) {
        return op.getRequestDeleteRange().getKey();
    }

    /** {@code ops} in their order, nested so that no list is longer than {@code width}. */
    static List<RequestOp> nested(List<RequestOp> ops, int width) {
        return ops.size() <= width
                ? ops
                : nested(Lists.partition(ops, width).stream().map(EtcdOps::inTxn).toList(), width);
    }

    static TxnRequest txn(List<RequestOp> ops) {
        return TxnRequest.newBuilder().addAllSuccess(ops).build();
    }

    private static RequestOp inTxn(List<RequestOp> ops) {
        return RequestOp.newBuilder().setRequestTxn(txn(ops)).build();
    }
}
