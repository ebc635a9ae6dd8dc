// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import java.util.Optional;

/** Reads keys in pages of a few megabytes. The API limits a page only by its keys, so their number follows the last page's size. For one thread. */
public final class KeyPages {
    private static final int PAGE_BYTES = 4 << 20;
    private static final int PAGE_KEYS_MAX = 2_000;

    private int pageKeys = 16;

    /** The first page of {@code request}, whose limit this sets; empty if the cluster lacks the revision. A retry asks for fewer keys. */
    public Optional<RangeResponse> read(Side side, RangeRequest.Builder request) {
        return Calls.unless(Status.Code.OUT_OF_RANGE, () -> {
            while (true) {
                try {
                    RangeResponse page = KVGrpc.newBlockingStub(side.channel())
                            .withMaxInboundMessageSize(Changes.MESSAGE_BYTES_MAX)
                            .range(request.setLimit(pageKeys).build());
                    pageKeys = Math.clamp((long) pageKeys * PAGE_BYTES / page.getSerializedSize(),
                            1, Math.min(2 * pageKeys, PAGE_KEYS_MAX));
                    return page;
                } catch (StatusRuntimeException failed) {
                    pageKeys = Math.max(1, pageKeys / 8);
                    if (!Calls.isTooLarge(failed) || request.getLimit() == 1) {
                        throw failed;
                    }
                }
            }
        });
    }
}
