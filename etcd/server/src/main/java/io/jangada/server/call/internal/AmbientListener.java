// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.function.Supplier;

/**
 * Runs a handler that is not one of ours, with the {@linkplain RequestContext#ambient ambient} context in which it expects each event. For
 * one thread at a time.
 */
public final class AmbientListener<A> extends ServerCall.Listener<A> {
    private final Supplier<RequestContext> context;
    private final ServerCall.Listener<A> to;

    /** Starts the call. */
    public <B> AmbientListener(Supplier<RequestContext> context, ServerCallHandler<A, B> handler,
            ServerCall<A, B> call, Metadata headers) {
        this.context = context;
        Context ambient = context.get().toAmbient();
        Context before = ambient.attach();
        try {
            to = handler.startCall(call, headers);
        } finally {
            ambient.detach(before);
        }
    }

    @Override
    public void onMessage(A request) {
        run(() -> to.onMessage(request));
    }

    @Override
    public void onHalfClose() {
        run(to::onHalfClose);
    }

    @Override
    public void onReady() {
        run(to::onReady);
    }

    @Override
    public void onCancel() {
        run(to::onCancel);
    }

    @Override
    public void onComplete() {
        run(to::onComplete);
    }

    /* The handler may keep the context for later. It must then still show the decision on this request. */
    private void run(Runnable event) {
        RequestContext now = context.get();
        now.admitted(now.permit().snapshot(), now.timing()).toAmbient().run(event);
    }
}
