// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.apply.RangeReader;
import java.io.IOException;
import java.io.Writer;
import java.util.Iterator;

/**
 * The JSON answer to a range that is too long for memory. It is read as a stream, one part at a time. For a thread that may block.
 *
 * @param metadata of the client's call
 */
record RangeText(LocalChannel services, Metadata metadata, RangeRequest request) {

    /** Whether {@code request} can be read as a stream. */
    static boolean isPossible(RangeRequest request) {
        return RangeReader.isInOrder(request) && !request.getCountOnly();
    }

    /**
     * Writes the whole answer. The header and the count come after the key-values, since the stream has them at its end.
     *
     * @throws IOException if {@code out} throws it
     * @throws io.grpc.StatusRuntimeException if the service refuses the request, or fails later
     */
    void print(Writer out) throws IOException {
        Context.CancellableContext reading = Context.current().withCancellation();
        Context before = reading.attach();
        try {
            print(KVGrpc.newBlockingStub(ClientInterceptors.intercept(services.channel(),
                    MetadataUtils.newAttachHeadersInterceptor(metadata)))
                    .rangeStream(request.toBuilder().clearSortOrder().build()), out);
        } finally {
            reading.detach(before);
            boolean ignored = reading.cancel(null); // Ends the stream if the client has disconnected.
        }
    }

    private static void print(Iterator<RangeStreamResponse> parts, Writer out)
            throws IOException {
        RangeResponse.Builder end = RangeResponse.newBuilder();
        String separator = "{\"kvs\":[";
        while (parts.hasNext()) {
            RangeResponse part = parts.next().getRangeResponse();
            for (KeyValue told : part.getKvsList()) {
                out.write(separator);
                GatewayRoute.print(told, out);
                separator = ",";
            }
            end.mergeFrom(part.toBuilder().clearKvs().build());
        }
        StringBuilder rest = new StringBuilder();
        GatewayRoute.print(end.build(), rest);
        if (separator.equals(",")) {
            out.write("],");
            rest.deleteCharAt(0); // The opening brace is already written.
        }
        out.append(rest);
    }
}
