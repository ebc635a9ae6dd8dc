// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Writes as Kubernetes' API servers do. Each update compares the object's revision, and reads the object if that has changed. Three API
 * servers watch all objects, with their previous values. A compaction goes up to the revision at which the last one began. Belongs to the
 * event loop.
 */
final class KubernetesTraffic implements Traffic {
    private static final int OBJECTS = 10_000;
    /** Has no divisor in common with {@link #OBJECTS}, so the updates reach all objects, and not in the order of their keys. */
    private static final int STRIDE = 3_571;
    private static final int VALUE_BYTES = 2 << 10;
    private static final int API_SERVERS = 3;
    /** Kubernetes compacts by the clock. A count gives each server the same work for an update. */
    private static final int COMPACTION_REVISIONS = 10_000;

    private final SplittableRandom random = new SplittableRandom(1);
    /** The last known revision of each object; 0 creates it. */
    private final long[] revisions = new long[OBJECTS];
    private int lastObject;
    private long lastCompactionRevision;

    @Override
    public List<WatchCreateRequest> watches() {
        return Collections.nCopies(API_SERVERS,
                WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("/registry/pods/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/registry/pods0")).setPrevKv(true)
                        .build());
    }

    @Override
    public void send(Connection connection, Connection.Listener done) {
        lastObject = (lastObject + STRIDE) % OBJECTS;
        new Update(lastObject, connection, done).send();
    }

    /** Half of the bytes are random, so a value compresses to about half. */
    private ByteString value() {
        byte[] half = new byte[VALUE_BYTES / 2];
        random.nextBytes(half);
        byte[] value = Arrays.copyOf(half, VALUE_BYTES);
        System.arraycopy(half, 0, value, half.length, half.length);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    /** One update, with its repetitions after a conflict, and the compaction that may be due after it. */
    private final class Update implements Connection.Listener {
        private final int object;
        private final Connection connection;
        private final Connection.Listener done;
        private TxnResponse answer = TxnResponse.getDefaultInstance();

        Update(int object, Connection connection, Connection.Listener done) {
            this.object = object;
            this.connection = connection;
            this.done = done;
        }

        void send() {
            ByteString key = ByteString
                    .copyFromUtf8("/registry/pods/namespace-" + object % 100 + "/pod-" + object);
            connection.call(KVGrpc.getTxnMethod(), TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(key)
                            .setTarget(Compare.CompareTarget.MOD).setModRevision(revisions[object]))
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value())))
                    .addFailure(RequestOp.newBuilder()
                            .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                    .build(), this);
        }

        @Override
        public void message(ByteBuffer encoded) throws IOException {
            answer = TxnResponse.parseFrom(encoded);
        }

        @Override
        public void ended(boolean isOk) {
            if (!isOk) {
                done.ended(false);
            } else if (answer.getSucceeded()) {
                revisions[object] = answer.getHeader().getRevision();
                maybeCompact(revisions[object]);
            } else {
                revisions[object] = answer.getResponses(0).getResponseRange().getKvs(0)
                        .getModRevision();
                send();
            }
        }

        private void maybeCompact(long revision) {
            if (lastCompactionRevision == 0) {
                lastCompactionRevision = revision;
            }
            if (revision < lastCompactionRevision + COMPACTION_REVISIONS) {
                done.ended(true);
                return;
            }
            connection.call(KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(lastCompactionRevision).build(),
                    done);
            lastCompactionRevision = revision;
        }
    }
}
