// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the apply loops whose task does not end. Thread-safe: a concurrent map; only the node loop calls {@link #check}. */
public final class HangDetector {
    private final Map<ApplyLoop, Thread> turns = new ConcurrentHashMap<>();
    private final Set<ApplyLoop> hung = new LinkedHashSet<>();

    void turnBegan(ApplyLoop loop) {
        turns.put(loop, Thread.currentThread());
    }

    void turnEnded(ApplyLoop loop) {
        turns.remove(loop);
    }

    /** Reports each task that has run for a multiple of {@code patienceChecks} of these calls, and the end of such a task. */
    public void check(int patienceChecks) {
        Set<ApplyLoop> loops = new LinkedHashSet<>(hung);
        loops.addAll(turns.keySet());
        for (ApplyLoop loop : loops) {
            int checks = loop.stalls().check();
            Thread thread = turns.get(loop);
            if (checks == 0 && hung.remove(loop)) {
                loop.listener().resumed();
            } else if (checks > 0 && checks % patienceChecks == 0 && thread != null) {
                hung.add(loop);
                loop.listener().hangs(thread);
            }
        }
    }
}
