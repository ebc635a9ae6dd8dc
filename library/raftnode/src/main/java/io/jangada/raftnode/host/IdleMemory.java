// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.time.Duration;

/** Frees the memory of a group that no longer uses its log. The group may sleep by then, so this needs a timer. Belongs to the node loop. */
final class IdleMemory implements GroupPart {
    private static final long IDLE_NANOS = Duration.ofSeconds(2).toNanos();

    private final Inbox inbox;
    private final GroupLog log;
    private final Compaction compaction;
    private final EntryApplier<?> applier;
    private final Proposals<?> proposals;
    private boolean isScheduled;

    IdleMemory(Inbox inbox, GroupLog log, Compaction compaction, EntryApplier<?> applier,
            Proposals<?> proposals) {
        this.inbox = inbox;
        this.log = log;
        this.compaction = compaction;
        this.applier = applier;
        this.proposals = proposals;
    }

    @Override
    public void tick(long nowTick) {
        if (!isScheduled) {
            isScheduled = true;
            inbox.schedule(this::maybeFree, IDLE_NANOS);
        }
    }

    private void maybeFree() {
        if (log.maybeTrim()) {
            isScheduled = false;
            applier.trim();
            proposals.trim();
            return;
        }
        inbox.schedule(this::maybeFree, IDLE_NANOS);
        // A group may fall asleep right after a member has caught up, before a tick removes the entries that were kept for it.
        compaction.maybeCompact();
    }
}
