// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Receives a snapshot from one member, and checks its SHA-256. A slow transfer may take any time, but a stalled one fails. Blocks.
 *
 * @param firstWait the time limit for the first part
 * @param laterWait the time limit for each further part
 */
public record SnapshotCall(Channel member, Duration firstWait, Duration laterWait) {

    private static final Duration STALL_MAX = Duration.ofMinutes(1);
    /** Jangada reads its whole state before it sends the first part. */
    private static final long READ_BYTES_PER_SECOND_MIN = 1_000_000;
    private static final int WAITING_PARTS_MAX = 16;

    /** Learns the progress after each part. */
    public interface Meter {
        void show(long receivedBytes, long allBytes);
    }

    /**
     * The end of a snapshot.
     *
     * @param sha256 follows the database in a snapshot file
     * @param version of the format; empty before etcd 3.6
     */
    public record End(ByteString sha256, String version) {}

    /** A call with the limits for a member that has this {@code status}. */
    public static SnapshotCall to(Channel member, StatusResponse status) {
        return new SnapshotCall(member,
                STALL_MAX.plusSeconds(status.getDbSize() / READ_BYTES_PER_SECOND_MIN), STALL_MAX);
    }

    /** Writes the database to {@code out}. Any failure or interrupt cancels the call, so that the member frees its view. */
    public End receive(CallOptions options, OutputStream out, Meter meter) throws IOException {
        ClientCall<SnapshotRequest, SnapshotResponse> call = member
                .newCall(MaintenanceGrpc.getSnapshotMethod(), options);
        Inbox inbox = new Inbox(call);
        call.start(inbox, new Metadata());
        try {
            call.request(WAITING_PARTS_MAX);
            call.sendMessage(SnapshotRequest.getDefaultInstance());
            call.halfClose();
            return copy(inbox, new DigestOutputStream(out, SnapshotFile.sha256()), meter);
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        } finally {
            call.cancel("the client has stopped reading", null); // No effect on a finished call.
        }
    }

    /* The last part has only the digest. */
    private End copy(Inbox inbox, DigestOutputStream out, Meter meter)
            throws IOException, InterruptedException {
        SnapshotResponse last = SnapshotResponse.getDefaultInstance();
        long bytes = 0;
        for (var part = inbox.next(firstWait); part.isPresent(); part = inbox.next(laterWait)) {
            last.getBlob().writeTo(out);
            last = part.get();
            bytes += last.getBlob().size();
            meter.show(bytes, bytes + last.getRemainingBytes());
        }
        if (!last.getBlob().equals(ByteString.copyFrom(out.getMessageDigest().digest()))) {
            throw Calls.failure(Status.DATA_LOSS,
                    "the received snapshot is incomplete or corrupt: its SHA-256"
                            + " checksum does not match");
        }
        return new End(last.getBlob(), last.getVersion());
    }

    /** Hands the parts, and then the call's end, from gRPC's thread to the receiving one. */
    private static final class Inbox extends ClientCall.Listener<SnapshotResponse> {
        private final ClientCall<?, ?> call;
        private final BlockingQueue<Future<Optional<SnapshotResponse>>> events = new ArrayBlockingQueue<>(
                WAITING_PARTS_MAX + 1);

        Inbox(ClientCall<?, ?> call) {
            this.call = call;
        }

        @Override
        public void onMessage(SnapshotResponse part) {
            events.add(CompletableFuture.completedFuture(Optional.of(part)));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            events.add(status.isOk()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(status.asRuntimeException(trailers)));
        }

        /* Empty after the last part. */
        Optional<SnapshotResponse> next(Duration wait) throws InterruptedException {
            Future<Optional<SnapshotResponse>> event = events.poll(wait.toMillis(),
                    TimeUnit.MILLISECONDS);
            if (event == null) {
                throw Calls.notYet("the snapshot has stalled: the member has sent nothing for "
                        + wait.toSeconds() + " s");
            }
            call.request(1);
            return Calls.await(event);
        }
    }
}
