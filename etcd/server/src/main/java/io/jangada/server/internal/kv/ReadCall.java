// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.Message;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.call.CacheMisses;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.NoTurn;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a read through the scheduler (ADR 10). Only the data tells what a read costs. So each read begins as a short one, and takes larger
 * turns as it grows. If such a turn is not free, the read drops its view and its key-values, waits, and begins again. A newer view is as
 * linearizable as the first, and no compaction can overtake it. For one thread at a time.
 */
final class ReadCall<T extends Message> {
    /** Such a response is smaller than its call, so a wait would save no memory. */
    private static final int TINY_BYTES_MAX = 1 << 10;

    private final ScheduledCall<T> call;
    private final Read<T> read;
    private final ResponseMemory memory;
    /** Sends the response in parts instead; null if the read has none. */
    private final @Nullable Consumer<ResponseMemory> parts;
    private boolean hasWaitedForMemory;

    /** A read whose response is always whole. */
    ReadCall(ScheduledCall<T> call, Read<T> read) {
        this(call, read, null);
    }

    ReadCall(ScheduledCall<T> call, Read<T> read, @Nullable Consumer<ResponseMemory> parts) {
        this.call = call;
        this.read = read;
        this.memory = new ResponseMemory(call);
        this.parts = parts;
    }

    /** Begins the read, which is permitted. Never waits for the disk. */
    void begin() {
        CacheMisses misses = call.context().cacheMisses();
        if (read.shape() != Read.Shape.KEY || !misses.shouldTryMemory()) {
            readIn(Lane.SHORT_READS);
            return;
        }
        try (ReadView view = call.member().store().viewInMemory()) {
            attempt(view, ReaderTurn.none(call));
            misses.hit();
        } catch (NotInMemoryException _) {
            misses.miss();
            readIn(Lane.SHORT_READS);
        }
    }

    private void readIn(Lane lane) {
        ReaderTurn.ask(call, lane, reader -> {
            try (ReadView view = call.member().store().view()) {
                attempt(view, reader);
            }
        });
    }

    private void attempt(ReadView view, ReaderTurn reader) {
        MeteredView metered = new MeteredView(view, reader);
        Allowance allowance = new Allowance(
                read.bytesMax(call.member().config().limits().responseBytesMax()),
                EtcdError.REQUEST_TOO_LARGE, bytes -> grow(metered, bytes));
        T response;
        try {
            response = read.whole(metered, allowance);
            if (response.getSerializedSize() > TINY_BYTES_MAX) {
                memory.cover(response.getSerializedSize());
            }
        } catch (NoTurn missing) {
            await(missing);
            return;
        } catch (RequestRejected rejected) {
            rejected(rejected.error());
            return;
        }
        call.out().onNext(response);
        call.out().onCompleted();
        memory.end();
    }

    private void grow(MeteredView view, long bytes) {
        if (parts != null && bytes > ResponseMemory.FIRST_BYTES
                && bytes > ResponseMemory.wholeBytesNow(call.ticket())) {
            throw new RequestRejected(EtcdError.REQUEST_TOO_LARGE);
        }
        view.holds(bytes);
        memory.growTo(bytes);
    }

    private void await(NoTurn missing) {
        if (missing.lane() == Lane.LONG_READS) {
            if (!hasWaitedForMemory) { // Otherwise the read could wait for the two turns alternately, for ever.
                memory.end();
            }
            readIn(Lane.LONG_READS);
        } else if (missing.lane() == Lane.LARGE_RESPONSES && parts != null
                && read.shape() == Read.Shape.LIST) {
            parts.accept(memory);
        } else {
            long bytes = awaitedBytes(missing.amount());
            hasWaitedForMemory = true;
            memory.await(bytes, () -> readIn(Lane.SHORT_READS));
        }
    }

    /* The turn doubles with each further wait, so a response that keeps growing cannot starve. */
    private long awaitedBytes(long missingBytes) {
        boolean isFinalSize = read.shape() == Read.Shape.KEY
                || missingBytes <= ResponseMemory.FIRST_BYTES;
        long bytes = hasWaitedForMemory ? 2 * missingBytes : missingBytes;
        return isFinalSize ? bytes : Math.max(bytes, ResponseMemory.wholeBytesMax(call.ticket()));
    }

    private void rejected(EtcdError error) {
        if (error == EtcdError.REQUEST_TOO_LARGE && parts != null) {
            parts.accept(memory);
        } else {
            memory.end();
            call.out().onError(
                    error == EtcdError.REQUEST_TOO_LARGE ? read.tooLarge() : error.exception());
        }
    }
}
