// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.answer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.answer.internal.WholeAnswers;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The long answers on their way from the services to client ports that gRPC's own server runs. A member's ports need no placeholders (ADR
 * 31). gRPC writes only complete messages. So a service answers with a small <em>placeholder</em> instead. It has a secret of this process
 * and a number, so no other message looks like it. The client port finds the placeholder among the frames that gRPC writes, and replaces it
 * by the answer with that number. Thread-safe.
 *
 * @deprecated open the port with {@code ClientPortNegotiator.listen}, and create the services without this class
 */
@Deprecated
public final class LongAnswers {
    /** The last field number that protobuf allows: no message of the API uses it. */
    private static final int FIELD = 536_870_911;
    private static final int SECRET_BYTES = 16;
    private static final int NUMBER_BYTES = Long.BYTES;
    private static final int TAG_BYTES = 6; // Five bytes for the tag, one for the length.
    private static final int PREFIX_BYTES = 5; // gRPC's prefix has a flag and the length.
    private static final int PLACEHOLDER_BYTES = PREFIX_BYTES + TAG_BYTES + SECRET_BYTES
            + NUMBER_BYTES;

    private final byte[] secret = new byte[SECRET_BYTES];
    private final LongConsumer sent;
    /** The number of the last placeholder. The number 0 stands for the reset of a stream. */
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, LongAnswer> announced = new ConcurrentHashMap<>();

    /**
     * Creates an empty set of answers.
     *
     * @param random creates the secret
     * @param sent receives the bytes by which an answer exceeds its placeholder, which gRPC does not count; runs on the connection's loop
     */
    public LongAnswers(SecureRandom random, LongConsumer sent) {
        random.nextBytes(secret);
        this.sent = sent;
    }

    /** The first interceptor for calls that do not come through a client port, such as those of gRPC's in-process server. */
    public static ServerInterceptor withoutPort() {
        return new ServerInterceptor() {
            @Override
            public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call,
                    Metadata headers, ServerCallHandler<A, B> next) {
                return Contexts.interceptCall(
                        Context.current().withValue(WholeAnswers.WITHOUT_PORT, true), call,
                        headers, next);
            }
        };
    }

    /** Whether the call that this thread serves came through a client port. */
    public static boolean arePossible() {
        return WholeAnswers.WITHOUT_PORT.get() == null;
    }

    /** The refusal of a call without a client port whose answer is too long for memory. */
    public static StatusRuntimeException tooLong(Status refusal) {
        return WholeAnswers.tooLong(refusal);
    }

    /** Whether {@link #tooLong} refused the call that ended with {@code trailers}. */
    public static boolean isTooLong(Metadata trailers) {
        return trailers.containsKey(WholeAnswers.TOO_LONG);
    }

    /** Registers {@code answer} and returns a placeholder for it. When the call is over, the caller must {@link #forget} the placeholder. */
    public Note announce(LongAnswer answer) {
        long number = numbers.incrementAndGet();
        announced.put(number, answer);
        return new Note(number,
                RangeResponse.newBuilder().setUnknownFields(fields(number)).build());
    }

    /**
     * Fields for a message of any type, which make the client port reset the stream. A reset drops the messages that wait for the client; a
     * normal end would wait behind them. Empty if the call that this thread serves did not come through a client port.
     */
    public Optional<UnknownFieldSet> reset() {
        return arePossible() ? Optional.of(fields(0)) : Optional.empty();
    }

    private UnknownFieldSet fields(long number) {
        ByteBuffer token = ByteBuffer.allocate(SECRET_BYTES + NUMBER_BYTES).put(secret)
                .putLong(number).flip();
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(token)).build();
        return UnknownFieldSet.newBuilder().addField(FIELD, field).build();
    }

    /** Removes the answer with this number; the client port will not ask for it any more. */
    public void forget(long number) {
        announced.remove(number);
    }

    /**
     * The placeholder for an answer.
     *
     * @param number identifies the answer
     * @param message the service sends this message instead of the answer
     */
    public record Note(long number, RangeResponse message) {}

    /**
     * If {@code frame} is a placeholder with gRPC's prefix, removes its answer and returns it. In that case, this method also cuts the frame
     * to the prefix, and writes the answer's length into the prefix.
     */
    public Optional<LongAnswer> take(ByteBuf frame) {
        if (announced.isEmpty() || !isPlaceholder(frame)) {
            return Optional.empty();
        }
        int begin = frame.readerIndex();
        Optional<LongAnswer> found = Optional.ofNullable(announced.remove(number(frame)));
        found.ifPresent(answer -> {
            frame.setInt(begin + 1, answer.bytes()).writerIndex(begin + PREFIX_BYTES);
            sent.accept(answer.bytes() - (PLACEHOLDER_BYTES - PREFIX_BYTES));
        });
        return found;
    }

    /** Whether {@code frame} asks for a reset of its stream. */
    public boolean isReset(ByteBuf frame) {
        return isPlaceholder(frame) && number(frame) == 0;
    }

    private boolean isPlaceholder(ByteBuf frame) {
        if (frame.readableBytes() != PLACEHOLDER_BYTES) {
            return false;
        }
        int token = frame.readerIndex() + PREFIX_BYTES + TAG_BYTES;
        for (int i = 0; i < SECRET_BYTES; i++) {
            if (frame.getByte(token + i) != secret[i]) {
                return false;
            }
        }
        return true;
    }

    private static long number(ByteBuf placeholder) {
        return placeholder
                .getLong(placeholder.readerIndex() + PREFIX_BYTES + TAG_BYTES + SECRET_BYTES);
    }
}
