// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.CompactionPace;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.corruption.CorruptionChecker;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.metrics.ServerMetrics;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what a member does on its own after it has applied an entry, in virtual time. */
final class AppliedEffectsTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop loop = loops.loop("apply", thrown -> {
        throw new AssertionError(thrown);
    });

    /**
     * The member that made the snapshot may have started a compaction just before. If this member did not finish it, the old revisions
     * would stay until the next compaction.
     */
    @Test
    void memberFinishesACompactionThatASnapshotBroughtUnfinished() {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            for (int i = 0; i < 5; i++) {
                ApplyBatch batch = store.beginBatch();
                WriteTxn txn = batch.begin();
                txn.put(ByteString.copyFromUtf8("key"), ByteString.copyFromUtf8("value" + i), 0);
                txn.commit();
                batch.commit();
            }
            ApplyBatch batch = store.beginBatch();
            batch.compact(4);
            batch.commit();
            assertThat(store.finishedCompactRevision()).isEqualTo(-1);

            new AppliedEffects(store, () -> Optional.of(loop),
                    new CompactionPace(1, Duration.ofMillis(10)),
                    new LeaseKeeper(loop, loops.clock(), Duration.ZERO),
                    new CorruptionChecker(CorruptionConfig.DEFAULT, 1, () -> false,
                            _ -> {}),
                    new Restrictions(), new ServerMetrics(false).store(), loops.clock(),
                    new LargeEntries(Long.MAX_VALUE, () -> false)).restored();
            loops.runFor(Duration.ofSeconds(1));
            assertThat(store.finishedCompactRevision()).isEqualTo(4);
        }
    }
}
