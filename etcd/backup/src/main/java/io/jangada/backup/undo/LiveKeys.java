// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Range;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A range of keys in the running cluster. Its calls outlast a leader change, and need no rights outside the range. */
final class LiveKeys {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Side side;
    private final Range range;
    private final @Nullable KubernetesNamespace namespace;
    private final Retries retries;
    private final long clusterId;
    private long seenRevision;
    private boolean isConnected = true;

    /** Connects. A {@code namespace} narrows the range. A mistyped endpoint fails as soon as in other commands. */
    LiveKeys(EtcdClient client, Range range, @Nullable KubernetesNamespace namespace,
            Progress progress) {
        this.namespace = namespace;
        this.range = range;
        side = new Side("cluster", client, System::nanoTime);
        side.workWithoutRoot(range.key());
        retries = new Retries(progress::say);
        retries.run(Duration.ofMillis(client.requestTimeoutMillis()), side::connect);
        clusterId = side.clusterId();
        seenRevision = call(Side::revision);
    }

    Range range() {
        return range;
    }

    boolean selects(ByteString key) {
        return namespace == null ? range.contains(key) : namespace.contains(key);
    }

    /** Whether {@code key} holds the Namespace object of the selected Kubernetes namespace. */
    boolean isNamespace(ByteString key) {
        return namespace != null && namespace.objectKey().equals(key);
    }

    long clusterId() {
        return clusterId;
    }

    /**
     * Retries {@code work}, which must be idempotent, at any member.
     *
     * @throws Refused if no retry can help
     */
    <A> A call(Function<Side, A> work) {
        retries.progressed();
        return retries.get(PATIENCE.plusMillis(side.client().requestTimeoutMillis()), () -> {
            try {
                if (!isConnected) {
                    reconnect();
                }
                return work.apply(side);
            } catch (StatusRuntimeException failed) {
                RuntimeException thrown = Refused.orSame(failed);
                isConnected &= thrown instanceof Refused;
                throw thrown;
            }
        });
    }

    /** Like {@link #call}, without a result. */
    void run(Consumer<Side> work) {
        call(at -> {
            work.accept(at);
            return true;
        });
    }

    private void reconnect() {
        side.connect();
        if (side.clusterId() != clusterId || side.revision() < seenRevision) {
            throw CommandFailure
                    .error("the cluster was restored or replaced while this command was running; check the"
                            + " endpoints, and list the deletions again");
        }
        isConnected = true;
    }

    static KVGrpc.KVBlockingStub kv(Side side) {
        return KVGrpc.newBlockingStub(side.channel())
                .withMaxInboundMessageSize(Changes.MESSAGE_BYTES_MAX);
    }

    /** The number of keys at {@code revision}, where 0 is now; empty if the cluster lacks that revision. */
    Optional<Long> count(long revision) {
        return call(at -> Calls.unless(Status.Code.OUT_OF_RANGE,
                () -> at.range(RangeRequest.newBuilder()
                        .setKey(range.key()).setRangeEnd(range.end()).setRevision(revision)
                        .setCountOnly(true)).getCount()));
    }

    /** The current state of each key, in the same order. A missing key has the mod revision 0. */
    List<KeyValue> current(List<KeyValue> keys) {
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        keys.forEach(
                key -> reads.addSuccessBuilder().getRequestRangeBuilder().setKey(key.getKey()));
        return call(at -> txn(at, reads)).getResponsesList().stream()
                .map(ResponseOp::getResponseRange)
                .map(found -> found.getKvsCount() == 0
                        ? KeyValue.getDefaultInstance()
                        : found.getKvs(0))
                .toList();
    }

    /** Those leases of {@code keys} that still exist. */
    Set<Long> leases(List<KeyValue> keys) {
        List<Long> ids = keys.stream().map(KeyValue::getLease).filter(id -> id != 0).distinct()
                .toList();
        return call(at -> LeaseReader.ttls(at, ids)).keySet();
    }

    /**
     * Puts all keys if each still has the given mod revision, and its lease exists. Returns the revision of the write. If there is
     * none, an earlier try with an unknown outcome may have put the keys.
     *
     * @param mayWrite runs before each try, and can call the write off
     */
    Optional<Long> putIfUnchanged(List<KeyValue> keys, Predicate<Side> mayWrite) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (KeyValue key : keys) {
            puts.addCompareBuilder().setKey(key.getKey()).setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL).setModRevision(key.getModRevision());
            puts.addSuccessBuilder().getRequestPutBuilder().setKey(key.getKey())
                    .setValue(key.getValue()).setLease(key.getLease());
        }
        return call(at -> mayWrite.test(at)
                ? Calls.unless(Status.Code.NOT_FOUND, () -> txn(at, puts))
                        .filter(TxnResponse::getSucceeded)
                        .map(done -> done.getHeader().getRevision())
                : Optional.empty());
    }

    private TxnResponse txn(Side at, TxnRequest.Builder request) {
        TxnResponse response = kv(at).txn(request.build());
        seenRevision = Math.max(seenRevision, response.getHeader().getRevision());
        return response;
    }
}
