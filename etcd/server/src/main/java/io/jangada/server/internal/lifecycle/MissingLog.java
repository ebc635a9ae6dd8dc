// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine.Step;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that has lost its whole WAL directory from passing for a new one, and so from founding its cluster a second time.
 *
 * <p>The library finds a missing log if the member's record is left in that directory, or if the state is ahead of the log. But the state
 * is empty until its first flush. Then only the address files show that the member has run before. The methods block.
 *
 * @param rebuild a member that rebuilds may have set its log aside on purpose
 * @param storedMembers the IDs that the state lists
 */
record MissingLog(StoppedHost files, DataDirectory.Identity identity, Step rebuild,
        Set<Long> storedMembers) {
    private static final Logger LOGGER = LoggerFactory.getLogger(MissingLog.class);

    /** Throws if the log is missing, and the cluster has no other member that could repair this one. Changes nothing. */
    void refuseIfAlone() throws StartException, IOException {
        Optional<String> lost = files.lostLog();
        if (lost.isPresent() && rebuild == Step.NONE
                && members().equals(Set.of(identity.memberId()))) {
            throw StateRepair.irreparableMismatch(lost.get());
        }
    }

    /** Records the loss, if the log is missing. The member then does not vote until a leader has repaired it. Call it before the log opens. */
    void maybeRecord() throws IOException {
        Optional<String> lost = files.lostLog();
        if (lost.isEmpty()) {
            return;
        }
        files.markLoss();
        if (rebuild == Step.NONE) {
            LOGGER.error("the WAL is missing reason=\"{}\" hint=\"{}\"", lost.get(),
                    "a leader will repair this member. If the other members cannot elect one, stop this member, and"
                            + " put its whole WAL directory back");
        }
    }

    private Set<Long> members() {
        if (!storedMembers.isEmpty()) {
            return storedMembers;
        }
        Set<Long> changed = files.changedMembers(DataDirectory.GROUP);
        return changed.isEmpty() ? identity.peerUrls().keySet() : changed;
    }
}
