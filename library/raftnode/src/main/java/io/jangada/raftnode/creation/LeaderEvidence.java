// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.Optional;

/**
 * Searches one host for signs that a generation of a group has had a leader. Finding none proves nothing, because the host may have lost
 * them. Immutable. The search blocks.
 *
 * @param lacksPreVote whether the group has started on this host, without pre-votes
 */
record LeaderEvidence(GroupData data, FormerGroups formerGroups, long group, int generation,
        boolean lacksPreVote) {
    /** The first sign, in words that follow the host's name. */
    Optional<String> find() {
        try {
            return inOwnData(data.stored(group)).or(this::inRecords);
        } catch (IOException unreadable) {
            return Optional.of("cannot read the group's files: " + unreadable);
        }
    }

    private Optional<String> inOwnData(StoredGroup stored) throws IOException {
        long term = stored.hardState().term();
        if (Generations.isPastStart(new EntryId(stored.mark().id().term(), stored.lastIndex()))) {
            return Optional.of("has log entries of the group up to index " + stored.lastIndex());
        }
        if (Generations.of(term) > generation) {
            return Optional.of(
                    "has a group with the same number that was re-created or recovered later (generation "
                            + Generations.of(term) + ")");
        }
        if (Generations.of(term) == generation && Generations.hasCampaigned(term)
                && !mayCampaignAlone(stored)) {
            return Optional.of("has seen an election, in term " + term);
        }
        Remains remains = data.remains();
        return remains.isDropped(stored) || remains.showRunOf(stored, 0)
                ? Optional.of("has snapshots or other files of the group")
                : Optional.empty();
    }

    /* With pre-votes, only a majority raises a term. Without them, a founder does so for as long as it waits. */
    private boolean mayCampaignAlone(StoredGroup stored) {
        return stored.lastIndex() > 0 && lacksPreVote;
    }

    private Optional<String> inRecords() {
        if (data.generations().of(group).reaches(Generations.emptyStart(generation).term())) {
            return Optional.of("has a record that the group was recovered from quorum loss");
        }
        if (formerGroups.all().stream()
                .anyMatch(last -> last.group() == group && showsLeader(last.at()))) {
            return Optional.of("has a record that the group moved to other hosts");
        }
        return data.ledger().positions(group).stream().anyMatch(this::showsLeader)
                ? Optional.of("has a record that a peer stored log entries of the group")
                : Optional.empty();
    }

    private boolean showsLeader(EntryId position) {
        return Generations.of(position.term()) >= generation && Generations.isPastStart(position);
    }
}
