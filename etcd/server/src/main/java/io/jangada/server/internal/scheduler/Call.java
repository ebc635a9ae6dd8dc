// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.grpc.MethodDescriptor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A ticket of the {@link Scheduler}, whose lock guards the fields. */
final class Call extends Chain.Link<Call> implements Ticket {
    /** A client that moves fewer bytes makes no progress. Otherwise it could keep a turn for ever, with a byte now and then. */
    private static final int PROGRESS_BYTES_MIN = 4 << 10;

    final Scheduler scheduler;
    final Client.Connection connection;
    final Runnable onRefusal;
    /** The turns that have not ended, and the claims that wait. */
    final Chain<Claim> claims = new Chain<>();
    final long[] used = new long[Lane.COUNT];
    /** The last turn that the service has got or resized for a response; null if it has ended. */
    @Nullable
    Claim response;
    /** Written before the service starts. */
    boolean isStream;
    boolean hasDroppedWrite;
    boolean hasHadWriteTurn;
    /** Written with the lock; read by any thread. */
    volatile boolean isClosed;
    private int turnsNeedingClient;
    private long progressTick;
    private long bytesSinceProgress;

    Call(Scheduler scheduler, Client.Connection connection, Runnable onRefusal) {
        this.scheduler = scheduler;
        this.connection = connection;
        this.onRefusal = onRefusal;
    }

    void setNeedsClient(Claim turn, boolean needsClient) {
        if (turn.needsClient == needsClient) {
            return;
        }
        if (turnsNeedingClient == 0 || !needsClient) {
            progressTick = scheduler.ticks();
        }
        turn.needsClient = needsClient;
        turnsNeedingClient += needsClient ? 1 : -1;
    }

    /** How long the member has waited for the client to send or read more. */
    long stalledTicks() {
        return turnsNeedingClient == 0 ? 0 : scheduler.ticks() - progressTick;
    }

    @Override
    public void received(long bytes) {
        synchronized (scheduler) {
            connection.client.receivedBytes += bytes;
            moved(used[Lane.LARGE_REQUESTS.index()] > 0 ? bytes : 0);
        }
    }

    @Override
    public void sent(long bytes) {
        synchronized (scheduler) {
            connection.client.sentBytes += bytes;
            moved(bytes);
        }
    }

    private void moved(long bytes) {
        bytesSinceProgress += bytes;
        if (bytesSinceProgress >= PROGRESS_BYTES_MIN) {
            bytesSinceProgress = 0;
            progressTick = scheduler.ticks();
        }
    }

    @Override
    public @Nullable Turn maybeTake(Lane lane, long amount) {
        return scheduler.maybeTake(new Claim(this, lane, amount));
    }

    @Override
    public void ask(Lane lane, long amount, Executor executor, Consumer<Turn> work) {
        scheduler.ask(new Claim(this, lane, amount), executor, work);
    }

    @Override
    public long capacity(Lane lane) {
        return scheduler.queue(lane).capacity;
    }

    @Override
    public boolean isScarce(Lane lane) {
        synchronized (scheduler) {
            return scheduler.queue(lane).isScarce(this);
        }
    }

    @Override
    public void markStream() {
        isStream = true;
    }

    @Override
    public void shrinkWrites() {
        scheduler.shrinkWrites();
    }

    @Override
    public void hold(long bytes) {
        scheduler.hold(this, bytes);
    }

    @Override
    public Turn sending(long bytes) {
        return scheduler.sending(this, bytes);
    }

    @Override
    public boolean isWithinRate(MethodDescriptor<?, ?> method) {
        return scheduler.isWithinRate(connection.client, method);
    }

    @Override
    public void countRefusal(Lane lane) {
        scheduler.countRefusal(this, lane);
    }

    @Override
    public boolean hasDroppedWrite() {
        return isClosed && hasDroppedWrite && !hasHadWriteTurn;
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        scheduler.close(this);
    }
}
