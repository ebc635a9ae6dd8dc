// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Iterator;

/** The maintenance that runs beside the load. Each method returns how often it did its work, and runs in one thread at a time. */
final class Operator {

    private long previousRevision;
    private long compactedRevision;

    /** Compacts the history up to the previous call. The watchers of this round need the rest. */
    long compact(Channel channel) {
        long revision = previousRevision;
        previousRevision = Requests.revision(channel);
        if (revision == compactedRevision) {
            return 0;
        }
        compactedRevision = revision;
        Requests.kv(channel).compact(CompactionRequest.newBuilder().setRevision(revision).build());
        return 1;
    }

    /** Reads a backup, whose last message is the SHA-256 of the others. */
    static long backUp(Channel channel) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        Iterator<SnapshotResponse> parts = ClientCalls.blockingServerStreamingCall(channel,
                MaintenanceGrpc.getSnapshotMethod(),
                Requests.options(), SnapshotRequest.getDefaultInstance());
        ByteString last = ByteString.EMPTY;
        while (parts.hasNext()) {
            digest.update(last.asReadOnlyByteBuffer());
            last = parts.next().getBlob();
        }
        assertThat(last.equals(ByteString.copyFrom(digest.digest())))
                .as("the backup ends with its checksum").isTrue();
        return 1;
    }

    static long restart(LimitedMember member) throws IOException {
        member.restart();
        member.awaitReady();
        return 1;
    }
}
