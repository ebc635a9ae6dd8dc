// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.EventType;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.Watch;
import io.jangada.mvcc.WatchBatch;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchListener;
import io.jangada.mvcc.WatchRequest;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.apply.RangeReader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Waits until all earlier places in a queue are gone. It watches only the last one before its own,
 * so each deletion wakes only one client. It reads this member's store, which is sufficient: the
 * store has this client's place, and so all earlier ones. Belongs to the watch loop.
 */
final class Predecessors {
    private final MvccStore store;
    private final WatchHub hub;
    private final EventLoop loop;
    private final RangeRequest lastBefore;
    private final Runnable come;
    private @Nullable Watch watch;
    private boolean over;

    /**
     * Waits for the place that was created at {@code revision}.
     *
     * @param come runs on the loop when all earlier places are gone
     */
    Predecessors(QueueAccess queues, ByteString prefix, long revision, Runnable come) {
        this.store = queues.member().store();
        this.hub = queues.hub();
        this.loop = queues.watchLoop();
        this.come = come;
        lastBefore = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(Queues.end(prefix))
                .setMaxCreateRevision(revision - 1).setLimit(1).setKeysOnly(true)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND).build();
    }

    /** Finds the last earlier place and watches it. */
    void watchPrevious() {
        if (over) {
            return;
        }
        cancelWatch();
        RangeResponse found;
        long revision;
        try (ReadView view = store.view()) {
            revision = view.revision();
            found = RangeReader.read(view::range, lastBefore).build();
        }
        if (found.getKvsCount() == 0) {
            over = true;
            come.run();
            return;
        }
        watch = hub.register(new WatchRequest(
                new KeyRange(found.getKvs(0).getKey(), ByteString.EMPTY), revision + 1,
                Set.of(EventType.PUT), false), new WatchListener() {
                    @Override
                    public boolean offer(WatchBatch batch) {
                        loop.execute(Predecessors.this::watchPrevious);
                        return true;
                    }

                    @Override
                    public void compacted(long compactRevision) {
                        loop.execute(Predecessors.this::watchPrevious);
                    }
                });
    }

    /** Whether an earlier place existed at the last look. */
    boolean isWaiting() {
        return !over;
    }

    /** Stops waiting. */
    void cancel() {
        over = true;
        cancelWatch();
    }

    private void cancelWatch() {
        if (watch != null) {
            watch.cancel();
            watch = null;
        }
    }
}
