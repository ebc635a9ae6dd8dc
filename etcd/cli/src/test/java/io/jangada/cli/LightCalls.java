// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** The calls of a {@link LightClient}: a put, a linearizable get of the same key, and a pause. */
final class LightCalls {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(Scale.PRESENT.of(20, 2));
    private static final int KEYS = 1_000;

    private final KVGrpc.KVBlockingStub kv;
    private long number;

    LightCalls(ManagedChannel channel) {
        this.kv = KVGrpc.newBlockingStub(channel);
    }

    /**
     * Calls the member at the endpoint {@code arguments[0]}. Each round lasts from one line of the input to the next, and has at least one
     * call. After a round it prints the latencies in the format of {@link LightClient.Latencies#of}. Ends with the input.
     */
    public static void main(String[] arguments) throws IOException {
        LightCalls calls = new LightCalls(Transport.PLAIN.channel().apply(arguments[0]));
        while (skipLine()) {
            FutureTask<Boolean> over = new FutureTask<>(LightCalls::skipLine);
            Thread.ofPlatform().daemon().start(over);
            System.out.println(calls.until(over));
        }
    }

    /** Waits for a line. Returns false at the end of the input. */
    private static boolean skipLine() throws IOException {
        int read;
        do {
            read = System.in.read();
        } while (read >= 0 && read != '\n');
        return read >= 0;
    }

    /** Calls at least once, and until {@code over} is done. */
    LightClient.Latencies until(Future<?> over) {
        LongStream.Builder puts = LongStream.builder();
        LongStream.Builder gets = LongStream.builder();
        do {
            ByteString key = ByteString.copyFromUtf8("light/" + number % KEYS);
            ByteString value = ByteString.copyFromUtf8("value " + number++);
            long begin = System.nanoTime();
            var put = kv.withDeadlineAfter(60, TimeUnit.SECONDS)
                    .put(PutRequest.newBuilder().setKey(key).setValue(value).build());
            long middle = System.nanoTime();
            var got = kv.withDeadlineAfter(60, TimeUnit.SECONDS)
                    .range(RangeRequest.newBuilder().setKey(key).build());
            gets.add(System.nanoTime() - middle);
            puts.add(middle - begin);
            if (got.getKvsCount() != 1 || !got.getKvs(0).getValue().equals(value)
                    || got.getKvs(0).getModRevision() != put.getHeader().getRevision()) {
                throw new AssertionError("put " + value.toStringUtf8() + " and got " + got);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        } while (!over.isDone());
        return new LightClient.Latencies(LightClient.Times.of(puts.build().toArray()),
                LightClient.Times.of(gets.build().toArray()));
    }
}
