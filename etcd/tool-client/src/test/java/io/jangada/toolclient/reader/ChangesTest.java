// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.toolclient.reader.Changes.Revision;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangesTest {
    private static final Deadline NOW = Calls.deadline(Duration.ZERO);

    private final AtomicLong millis = new AtomicLong();
    private final InstantSource clock = () -> Instant.ofEpochMilli(millis.addAndGet(100));

    @Test
    void eventsBeyondTheMemoryWaitInAFileAndKeepTheirOrder(@TempDir Path folder) {
        try (Changes changes = new Changes("source", 0, folder, Changes.SPOOL_BYTES_MAX, clock)) {
            LongStream.rangeClosed(1, 10).forEach(
                    revision -> changes.onNext(response(Changes.MEMORY_BYTES_MAX / 2, revision)));
            changes.onCompleted();

            assertThat(folder).isEmptyDirectory();
            assertThat(changes.after(0, 100, NOW)).extracting(Revision::number).containsExactly(1L,
                    2L);
            assertThat(changes.after(6, 100, NOW)).extracting(Revision::number).containsExactly(7L,
                    8L);
            assertThat(changes.after(6, 100, NOW)).extracting(Revision::arrivalMillis)
                    .containsExactly(700L, 800L);
            assertThat(LongStream.rangeClosed(0, 11).filter(changes::continues)).containsExactly(6L,
                    7L, 8L, 9L);
            assertThat(changes.after(9, 100, NOW)).extracting(Revision::number)
                    .containsExactly(10L);
            assertThatThrownBy(() -> changes.after(10, 100, NOW))
                    .hasMessageContaining("closed the watch stream");
        }
    }

    @Test
    void aCallThatFailsBeforeItsRequestKeepsItsError(@TempDir Path folder) {
        try (Changes changes = new Changes("source", 0, folder, 2_000, clock)) {
            changes.start(failingAtStart(), WatchCreateRequest.newBuilder());

            assertThatThrownBy(() -> changes.after(0, 1, NOW)).hasMessage("UNAVAILABLE");
        }
    }

    private static Channel failingAtStart() {
        return new Channel() {
            @Override
            public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method,
                    CallOptions options) {
                return new FailedCall<>();
            }

            @Override
            public String authority() {
                return "source";
            }
        };
    }

    /** Refuses a message after a cancellation, as {@link ClientCall#sendMessage} specifies. */
    private static final class FailedCall<Q, A> extends ClientCall<Q, A> {
        private boolean isCancelled;

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            listener.onClose(Status.UNAVAILABLE, new Metadata());
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            isCancelled = true;
        }

        @Override
        public void sendMessage(Q message) {
            assertThat(isCancelled).as("cancelled before the message").isFalse();
        }

        @Override
        public void request(int count) {}

        @Override
        public void halfClose() {}
    }

    @Tag("slow")
    @Test
    void aFullFileEndsTheWatchAndKeepsItsEvents(@TempDir Path folder) {
        try (Changes changes = new Changes("source", 0, folder, 2_000, clock)) {
            changes.onNext(response(Changes.MEMORY_BYTES_MAX, 1));
            LongStream.rangeClosed(2, 5)
                    .forEach(revision -> changes.onNext(response(1_000, revision)));

            assertThat(changes.after(1, 100, NOW)).extracting(Revision::number).containsExactly(2L,
                    3L);
            assertThat(changes.continues(3)).isFalse();
            assertThatThrownBy(() -> changes.after(3, 100, NOW))
                    .hasMessage(
                            "UNAVAILABLE: cannot buffer more watch events in --temp-dir: the buffered events exceed the limit of 2.0 kB");
        }
    }

    @Tag("slow")
    @Test
    void nothingAfterAGapIsHandedOut(@TempDir Path folder) {
        try (Changes changes = new Changes("source", 4, folder, Changes.SPOOL_BYTES_MAX, clock)) {
            changes.onNext(response(1, 5, 5, 6));
            changes.onNext(response(1, 8));
            changes.onNext(response(1, 7));

            assertThat(changes.after(4, 100, NOW)).extracting(one -> one.events().size())
                    .containsExactly(2, 1);
            assertThatThrownBy(() -> changes.after(6, 100, NOW)).isInstanceOf(NeedsSnapshot.class);
        }
    }

    private static WatchResponse response(int valueBytes, long... revisions) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        for (long revision : revisions) {
            response.addEventsBuilder().getKvBuilder().setModRevision(revision)
                    .setValue(ByteString.copyFrom(new byte[valueBytes]));
        }
        return response.build();
    }
}
