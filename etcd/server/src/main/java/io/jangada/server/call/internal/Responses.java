// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** gRPC's observer of a call's responses, with the call's context. For one thread at a time. */
final class Responses<T> extends ServerCallStreamObserver<T> implements RequestContext.Carrier {
    private final RequestContext context;
    private final ServerCallStreamObserver<T> out;

    Responses(RequestContext context, StreamObserver<T> out) {
        this.context = context;
        this.out = (ServerCallStreamObserver<T>) out;
    }

    @Override
    public RequestContext context() {
        return context;
    }

    @Override
    public void onNext(T response) {
        out.onNext(response);
    }

    @Override
    public void onError(Throwable failure) {
        out.onError(failure);
    }

    @Override
    public void onCompleted() {
        out.onCompleted();
    }

    @Override
    public boolean isCancelled() {
        return out.isCancelled();
    }

    @Override
    public boolean isReady() {
        return out.isReady();
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        out.setOnCancelHandler(handler);
    }

    @Override
    public void setOnCloseHandler(Runnable handler) {
        out.setOnCloseHandler(handler);
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        out.setOnReadyHandler(handler);
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        out.setOnReadyThreshold(bytes);
    }

    @Override
    public void setCompression(String name) {
        out.setCompression(name);
    }

    @Override
    public void setMessageCompression(boolean isOn) {
        out.setMessageCompression(isOn);
    }

    @Override
    public void disableAutoRequest() {
        out.disableAutoRequest();
    }

    @Override
    public void disableAutoInboundFlowControl() {
        out.disableAutoInboundFlowControl();
    }

    @Override
    public void request(int count) {
        out.request(count);
    }
}
