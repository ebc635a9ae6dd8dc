// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.grpc.MethodDescriptor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** {@link Ticket#UNSCHEDULED}, which is also each of its turns. Stateless. */
final class Unscheduled implements Ticket, Turn {
    @Override
    public Turn maybeTake(Lane lane, long amount) {
        return this;
    }

    @Override
    public void ask(Lane lane, long amount, Executor executor, Consumer<Turn> work) {
        work.accept(this);
    }

    @Override
    public long capacity(Lane lane) {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean isScarce(Lane lane) {
        return false;
    }

    @Override
    public void markStream() {}

    @Override
    public void shrinkWrites() {}

    @Override
    public void hold(long bytes) {}

    @Override
    public Turn sending(long bytes) {
        return this;
    }

    @Override
    public void received(long bytes) {}

    @Override
    public void sent(long bytes) {}

    @Override
    public boolean isWithinRate(MethodDescriptor<?, ?> method) {
        return true;
    }

    @Override
    public void countRefusal(Lane lane) {}

    @Override
    public boolean hasDroppedWrite() {
        return false;
    }

    @Override
    public boolean isClosed() {
        return false;
    }

    @Override
    public void close() {}

    @Override
    public void resize(long amount) {}

    @Override
    public void arrived() {}

    @Override
    public void proposed(long bytes) {}

    @Override
    public void end() {}
}
