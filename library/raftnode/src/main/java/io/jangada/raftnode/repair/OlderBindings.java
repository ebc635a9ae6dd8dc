// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Binding;

/**
 * Judges the stored {@link Binding}s of a group in which a member has run release 0.5.0 or earlier. Such a release applies the entries of a
 * repair without storing their bindings, and its own repair binds no log.
 */
final class OlderBindings {
    private OlderBindings() {}

    /**
     * Whether a member has applied its binding {@code told} under an earlier release: its state was beyond that entry at its start, and the
     * disk had not {@code stored} it. That release may have repaired the member again without a trace, so the binding proves no loss.
     */
    static boolean hasPassed(Binding told, Binding stored, long startIndex) {
        return stored.logId() < told.logId() && told.logId() <= startIndex;
    }

    /**
     * Whether a peer keeps the binding {@code told}, although it has committed the entry that has cleared it. An earlier release has then
     * applied that entry there. The older repair is safe although any log counts, so the member may take the ID that the peer expects.
     *
     * @param own the last binding that the member knows of itself
     */
    static boolean hasMissedClearing(Binding told, EntryId peerLog, Binding own) {
        return own.isCleared() && told.at().compareTo(own.at()) < 0
                && peerLog.index() >= own.at().index();
    }
}
