// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits for gRPC calls, and makes and reads their failures. Stateless. */
public final class Calls {
    private static final int OPEN_CALLS_MAX = 64;

    private Calls() {}

    /** The reason for {@code failure}, in one line. */
    public static String text(StatusRuntimeException failure) {
        String side = failure.getTrailers() == null
                ? null
                : failure.getTrailers().get(SideInterceptor.SIDE);
        return side == null
                ? String.valueOf(failure.getStatus().getDescription())
                : "at the " + side + ": " + Refusals.text(failure.getStatus());
    }

    public static StatusRuntimeException failure(Status status, String reason) {
        return status.withDescription(reason).asRuntimeException();
    }

    /** A failure that may pass by itself. */
    public static StatusRuntimeException notYet(String reason) {
        return failure(Status.UNAVAILABLE, reason);
    }

    /** Whether the member is down, cut off or without a leader. */
    public static boolean isSilence(StatusRuntimeException failed) {
        return Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED)
                .contains(failed.getStatus().getCode());
    }

    /** Whether the server, or gRPC on either side, has refused a request for its size. */
    public static boolean isTooLarge(StatusRuntimeException refused) {
        return Stream.of("request is too large", "larger than max", "exceeds maximum size")
                .anyMatch(String.valueOf(refused.getStatus().getDescription())::contains);
    }

    /** The answer of {@code call}; empty if it fails with the {@code expected} code. */
    public static <A> Optional<A> unless(Status.Code expected, Supplier<A> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException refused) {
            if (refused.getStatus().getCode() != expected) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /** Makes a call for each item, many at a time, and passes each on in order. */
    public static <T, A> void forEach(Collection<T> items, Function<T, Future<A>> call,
            Consumer<Future<A>> then) {
        Deque<Future<A>> open = new ArrayDeque<>();
        for (T item : items) {
            if (open.size() == OPEN_CALLS_MAX) {
                then.accept(open.remove());
            }
            open.add(call.apply(item));
        }
        open.forEach(then);
    }

    /** Waits for {@code answer}, and throws its failure as a blocking call would. */
    public static <A> A await(Future<A> answer) {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(failed);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    public static Deadline deadline(Duration fromNow) {
        return Deadline.after(fromNow.toNanos(), TimeUnit.NANOSECONDS);
    }

    public static CommandFailure interrupted() {
        Thread.currentThread().interrupt();
        return CommandFailure.interrupted("interrupted");
    }
}
