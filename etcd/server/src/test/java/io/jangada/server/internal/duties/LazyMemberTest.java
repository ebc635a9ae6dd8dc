// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.raft.model.Bytes;
import io.jangada.server.VirtualPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a member is lazy, and what its first reader sees. The time is virtual. */
class LazyMemberTest {
    private static final Bytes PUT = command(
            InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance()));
    private static final Duration PAUSE = Duration.ofMillis(2);

    private final VirtualPair pair = new VirtualPair();
    private final LazyMember lazy = new LazyMember(pair.follower().node(), pair.follower().loop(),
            pair.follower()::nanos);
    private boolean isWatched;

    LazyMemberTest() throws Exception {
        var _ = new LazyMember(pair.leader().node(), pair.leader().loop(), pair.leader()::nanos); // Names the commands that may wait.
        lazy.start(() -> isWatched);
    }

    private static Bytes command(InternalRaftRequest.Builder request) {
        return Bytes.wrap(request.setHeader(RequestHeader.newBuilder().setUsername("user")).build()
                .toByteArray());
    }

    /** Returns whether the follower lacked a put after any of the last ten. */
    private boolean lagsUnder(int putCount, Duration pause) {
        boolean lags = false;
        for (int i = 0; i < putCount; i++) {
            var _ = pair.leader().node().propose(PUT);
            pair.loops().runFor(pause);
            lags |= i >= putCount - 10 && lags();
        }
        return lags;
    }

    private boolean lags() {
        return pair.follower().status().applied() < pair.leader().status().applied();
    }

    @Test
    void aMemberIsLazyWhileManyWritesComeAndNobodyReads() {
        assertThat(lagsUnder(400, PAUSE)).isTrue();
    }

    @Test
    void aFewWritesDoNotMakeItLazy() {
        assertThat(lagsUnder(60, Duration.ofMillis(30))).isFalse();
    }

    @Test
    void aWatchedMemberIsNotLazy() {
        isWatched = true;
        assertThat(lagsUnder(2_000, PAUSE)).isFalse();
    }

    @Test
    void theFirstReaderWaitsUntilTheMemberHasCaughtUp() {
        assertThat(lagsUnder(410, PAUSE)).isTrue();
        CompletableFuture<Boolean> sawLag = lazy.read().thenApply(_ -> lags());
        assertThat(lazy.read()).as("a second reader").isNotDone();
        pair.loops().runFor(Duration.ofNanos(1));
        assertThat(sawLag).isCompletedWithValue(false);
        assertThat(lazy.read()).isDone();
    }

    @Test
    void afterAReaderItTakesTwoSecondsToBeLazyAgain() {
        var _ = lazy.read();
        assertThat(lagsUnder(1_000, PAUSE)).isFalse();
        assertThat(lagsUnder(400, PAUSE)).isTrue();
    }

    @Test
    void withoutALeaderAReaderWaitsFiftyMilliseconds() {
        assertThat(lagsUnder(400, PAUSE)).isTrue();
        var _ = pair.leader().node().stop();
        CompletableFuture<?> read = lazy.read();
        pair.loops().runFor(Duration.ofMillis(49));
        assertThat(read).isNotDone();
        pair.loops().runFor(Duration.ofMillis(1));
        assertThat(read).isDone();
    }

    @Test
    void onlyPutsDeletionsAndTransactionsMayWait() {
        List<String> mayWait = new ArrayList<>();
        for (FieldDescriptor field : InternalRaftRequest.getDescriptor().getFields()) {
            InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && LazyMember
                    .changesOnlyKeys(command(request.setField(field,
                            request.newBuilderForField(field).build())))) {
                mayWait.add(field.getName());
            }
        }
        assertThat(mayWait).containsExactly("put", "delete_range", "txn");
    }
}
