// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.loops.GuardedFuture;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntSupplier;

/** The callers that wait until all members of a group know a version of the program. Thread-safe: a concurrent map. */
public final class KnownVersions implements GroupPart {
    private final GroupLoop loop;
    private final IntSupplier lowest;
    private final Map<Integer, CompletableFuture<Boolean>> waiting = new ConcurrentSkipListMap<>();

    /** @param lowest the lowest version among the members */
    public KnownVersions(GroupLoop loop, IntSupplier lowest) {
        this.loop = loop;
        this.lowest = lowest;
    }

    /** See {@code RaftHost.lowestVersion}. */
    public int lowest() {
        return lowest.getAsInt();
    }

    public boolean areKnown(int version) {
        return lowest.getAsInt() >= version;
    }

    /** See {@code RaftNode.whenAllKnow}. */
    public CompletableFuture<Boolean> await(int version) {
        CompletableFuture<Boolean> known = waiting
                .computeIfAbsent(version, ignored -> new GuardedFuture<>()).copy();
        loop.execute(this::endKnown);
        if (loop.isStopped()) {
            stop();
        }
        return known;
    }

    @Override
    public boolean isIdle() {
        return waiting.isEmpty();
    }

    @Override
    public void tick(long nowTick) {
        endKnown();
    }

    private void endKnown() {
        if (!waiting.isEmpty()) {
            int known = lowest.getAsInt();
            waiting.forEach((version, future) -> {
                if (version <= known) {
                    end(version, true);
                }
            });
        }
    }

    @Override
    public void stop() {
        waiting.keySet().forEach(version -> end(version, false));
    }

    private void end(int version, boolean isKnown) {
        CompletableFuture<Boolean> over = waiting.remove(version);
        if (over != null) {
            over.complete(isKnown);
        }
    }
}
