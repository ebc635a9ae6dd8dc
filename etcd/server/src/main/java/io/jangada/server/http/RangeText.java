// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.internal.transport.LocalCall;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The JSON answer to a range that is too long for memory. It is read as a stream, one part at a time. Belongs to one thread that may block,
 * which is also the loop of that call.
 */
final class RangeText extends ClientCall.Listener<Message> {
    private static final MethodDescriptor<Message, Message> STREAM = KVGrpc.getRangeStreamMethod()
            .toBuilder(ProtoUtils.<Message>marshaller(RangeRequest.getDefaultInstance()),
                    ProtoUtils.<Message>marshaller(RangeStreamResponse.getDefaultInstance()))
            .build();

    private final LocalChannel services;
    private final LocalCall.Origin client;
    private final RangeRequest request;
    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private @Nullable RangeResponse arrived;
    private @Nullable Status status;

    RangeText(LocalChannel services, LocalCall.Origin client, RangeRequest request) {
        this.services = services;
        this.client = client;
        this.request = request;
    }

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
        LocalCall<?, ?> call = services.call(STREAM, new LocalCall.Origin(client.metadata(),
                client.address(), loop::add, Context::withCancellation), this);
        try {
            call.offer(request.toBuilder().clearSortOrder().build());
            call.halfClose();
            print(call, out);
        } catch (InterruptedException stopped) {
            throw new InterruptedIOException();
        } finally {
            call.cancel(); // Ends the stream if the client has disconnected.
        }
    }

    private void print(LocalCall<?, ?> call, Writer out) throws IOException, InterruptedException {
        RangeResponse.Builder end = RangeResponse.newBuilder();
        String separator = "{\"kvs\":[";
        for (RangeResponse part = nextPart(); part != null; part = nextPart()) {
            for (KeyValue told : part.getKvsList()) {
                out.write(separator);
                GatewayRoute.print(told, out);
                separator = ",";
            }
            end.mergeFrom(part.toBuilder().clearKvs().build());
            call.askForAnswer();
        }
        StringBuilder rest = new StringBuilder();
        GatewayRoute.print(end.build(), rest);
        if (separator.equals(",")) {
            out.write("],");
            rest.deleteCharAt(0); // The opening brace is already written.
        }
        out.append(rest);
    }

    /** Runs the call until a part has arrived; null after the last one. */
    private @Nullable RangeResponse nextPart() throws InterruptedException {
        arrived = null;
        while (arrived == null && status == null) {
            loop.take().run();
        }
        if (status != null && !status.isOk()) {
            throw status.asRuntimeException();
        }
        return arrived;
    }

    @Override
    public void onMessage(Message part) {
        arrived = ((RangeStreamResponse) part).getRangeResponse();
    }

    @Override
    public void onClose(Status end, Metadata trailers) {
        status = end;
    }
}
