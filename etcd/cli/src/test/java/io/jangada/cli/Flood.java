// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Concurrent gRPC calls with any bytes, on connections of their own. It counts how they end. One thread starts the calls. */
final class Flood implements AutoCloseable {
    static final String OK = "OK";
    private static final MethodDescriptor.Marshaller<ByteString> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString value) {
            return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    };

    private final MemberProcess member;
    private final int callsPerConnection;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<String, Integer> ends = new ConcurrentHashMap<>();
    private final AtomicInteger endedCount = new AtomicInteger();
    private final AtomicInteger responseCount = new AtomicInteger();
    private int callCount;

    Flood(MemberProcess member, int callsPerConnection) {
        this.member = member;
        this.callsPerConnection = callsPerConnection;
    }

    /** Calls {@code method}, such as {@code etcdserverpb.KV/Range}, and reads all responses. */
    void call(String method, ByteString request) {
        ClientCall<ByteString, ByteString> call = open(method, List.of(request));
        call.halfClose();
        call.request(Integer.MAX_VALUE);
    }

    /** Sends {@code requests}. The call reads nothing, and stays open. */
    ClientCall<ByteString, ByteString> open(String method, List<ByteString> requests) {
        if (callCount++ % callsPerConnection == 0) {
            channels.add(NettyChannelBuilder.forTarget(member.clientEndpoint()).usePlaintext()
                    .directExecutor().disableRetry().flowControlWindow(64 << 10)
                    .maxInboundMessageSize(Integer.MAX_VALUE).build());
        }
        ClientCall<ByteString, ByteString> call = channels.getLast()
                .newCall(MethodDescriptor.newBuilder(RAW, RAW).setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
                        CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(ByteString response) {
                responseCount.incrementAndGet();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                ends.merge(status.isOk() ? OK : String.valueOf(status.getDescription()), 1,
                        Integer::sum);
                endedCount.incrementAndGet();
            }
        }, new Metadata());
        requests.forEach(call::sendMessage);
        return call;
    }

    /** Waits for the end of all calls, and returns their number for each error text, or for {@link #OK}. */
    Map<String, Integer> awaitEnds() {
        return awaitEnds(callCount);
    }

    /** The same, but waits only for {@code count} calls. */
    Map<String, Integer> awaitEnds(int count) {
        await(() -> endedCount.get() >= count);
        return Map.copyOf(ends);
    }

    void awaitResponses(int count) {
        await(() -> responseCount.get() >= count);
    }

    private void await(BooleanSupplier condition) {
        Polling.until(() -> "answers; so far " + responseCount + " responses and the ends " + ends,
                Polling.PATIENCE, condition);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
