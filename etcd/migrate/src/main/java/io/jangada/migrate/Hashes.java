// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Status;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;

/** A comparison of the two histories up to {@code revision}. Both clusters read all their data for it, while the command goes on. */
record Hashes(Side target, long revision, Future<HashKVResponse> ofSource,
        Future<HashKVResponse> ofTarget) {

    private static final Duration TIME_MAX = Duration.ofMinutes(10);

    /** Begins the comparison; empty while the compactions differ, since the hashes depend on them. */
    static Optional<Hashes> begin(Side source, Side target, long revision) {
        long compacted = target.compactRevision();
        if (source.compactRevision() != compacted || revision < compacted) {
            return Optional.empty();
        }
        List<Side> asked = List.of(source.atFollower(), target.atFollower()); // etcd applies nothing while it hashes.
        asked.forEach(Side::revision); // They may lag.
        // For the compact revision, etcd 3.4 has no hash, and later versions have that from before the compaction. 0 is the current one.
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(revision == compacted ? 0 : revision).build();
        Function<Side, Future<HashKVResponse>> ask = side -> MaintenanceGrpc
                .newFutureStub(side.channel()).withDeadlineAfter(TIME_MAX).hashKV(request);
        return Optional
                .of(new Hashes(target, revision, ask.apply(asked.getFirst()),
                        ask.apply(asked.getLast())));
    }

    boolean isDone() {
        return ofSource.isDone() && ofTarget.isDone();
    }

    /**
     * Waits for both hashes. Returns false if a compaction or a write came between, so that they prove nothing.
     *
     * @throws Diverged if the histories differ
     */
    boolean areEqual() {
        List<HashKVResponse> both = Stream.of(ofSource, ofTarget)
                .flatMap(answer -> Calls.unless(Status.Code.OUT_OF_RANGE, () -> Calls.await(answer))
                        .stream())
                .filter(hash -> compactRevision(hash) < revision
                        || hash.getHeader().getRevision() == revision)
                .toList();
        if (both.size() < 2
                || compactRevision(both.getFirst()) != compactRevision(both.getLast())) {
            return false;
        }
        if (both.getFirst().getHash() != both.getLast().getHash()) {
            if (compactRevision(both.getFirst()) > 1 && mayLackOlderKeys()) {
                return false;
            }
            throw new Diverged("at revision " + revision + " the target's hash is "
                    + Integer.toUnsignedString(both.getLast().getHash()) + ", but the source's is "
                    + Integer.toUnsignedString(both.getFirst().getHash()));
        }
        return true;
    }

    /* Without a key from before the revision, etcd may also hash the compacted rows that it has not deleted (etcd: kvHasher). */
    private boolean mayLackOlderKeys() {
        return target
                .range(RangeRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO)
                        .setKeysOnly(true).setLimit(1).setRevision(revision))
                .getKvsList().stream().allMatch(first -> first.getCreateRevision() == revision);
    }

    static String equalAt(long revision) {
        return "the hashes are equal at revision " + revision;
    }

    /* A compaction at revision 1 removes nothing. */
    private static long compactRevision(HashKVResponse hash) {
        return Math.max(1, hash.getCompactRevision());
    }
}
