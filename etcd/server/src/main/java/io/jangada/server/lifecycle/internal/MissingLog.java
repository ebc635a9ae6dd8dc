// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.lifecycle.internal;

import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.lifecycle.internal.directory.DataDirectory;
import io.jangada.server.lifecycle.internal.directory.Quarantine.Step;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a member that has lost its whole WAL directory from passing for a new one, and so from founding its cluster a second time.
 *
 * <p>The library finds a missing log if the member's record is left in that directory, or if the state is ahead of the log. But the state
 * is empty until its first flush. Then only the address files show that the member has run before. The methods block.
 *
 * @param appliedIndex of the member's state
 */
record MissingLog(StoppedHost files, DataDirectory.Identity identity, Step rebuild,
        long appliedIndex) {

    /** Throws if the log is missing, and the cluster has no other member that could repair this one. Changes nothing. */
    void refuseIfAlone() throws StartException, IOException {
        Optional<String> lost = find();
        if (lost.isPresent() && rebuild == Step.NONE && isAlone()) {
            throw StateRepair.irreparableMismatch(lost.get());
        }
    }

    /** Records the loss, if the log is missing. The member then does not vote until a leader has repaired it. Call it before the log opens. */
    void maybeRecord() throws IOException {
        if (find().isPresent()) {
            files.markLoss();
        }
    }

    private Optional<String> find() throws IOException {
        return appliedIndex == 0 ? files.lostLog() : Optional.empty();
    }

    private boolean isAlone() {
        Set<Long> changed = files.changedMembers(DataDirectory.GROUP);
        return (changed.isEmpty() ? identity.peerUrls().keySet() : changed)
                .equals(Set.of(identity.memberId()));
    }
}
