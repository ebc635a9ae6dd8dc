// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.scheduler.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The client of a stream, as its service sees it. It remembers the answers and how many requests it may send. */
public final class StreamClient<T> extends ServerCallStreamObserver<T> {
    private final RequestContext context;
    private final List<T> told = new ArrayList<>();
    private int requested;
    private boolean reads = true;
    private Runnable onReady = () -> {};
    private Runnable onCancel = () -> {};
    private Consumer<T> onAnswer = told::add;
    private Consumer<Throwable> onFailure = failure -> {
        throw new AssertionError(failure);
    };

    public StreamClient() {
        this(Ticket.UNSCHEDULED);
    }

    public StreamClient(Ticket ticket) {
        this(new RequestContext(Context.ROOT, ticket, null));
    }

    public StreamClient(RequestContext context) {
        this.context = context;
    }

    /** The context of this client's call. */
    public RequestContext context() {
        return context;
    }

    /** The answers so far; the test may change the list. */
    public List<T> told() {
        return told;
    }

    /** How many requests the client may send in total. */
    public int requested() {
        return requested;
    }

    /** Reads no answers until {@link #readAgain}. */
    public void stopReading() {
        reads = false;
    }

    /** Reads all waiting answers, and continues to read. */
    public void readAgain() {
        reads = true;
        onReady.run();
    }

    /** Passes further answers to {@code receiver}, instead of remembering them. */
    public void passAnswersTo(Consumer<T> receiver) {
        onAnswer = receiver;
    }

    /** Passes the error of the call to {@code receiver}, instead of failing the test. */
    public void passErrorTo(Consumer<Throwable> receiver) {
        onFailure = receiver;
    }

    /** Disconnects. */
    public void cancel() {
        onCancel.run();
    }

    @Override
    public boolean isReady() {
        return reads;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void onNext(T answer) {
        onAnswer.accept(answer);
    }

    @Override
    public void onError(Throwable failure) {
        onFailure.accept(failure);
    }

    @Override
    public void onCompleted() {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void setOnReadyThreshold(int bytes) {}

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void disableAutoRequest() {}
}
