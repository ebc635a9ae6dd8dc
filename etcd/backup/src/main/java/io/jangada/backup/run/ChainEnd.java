// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.history.HistoryProof;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.identity.Identities;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The end of the source's last chain, and whether the source continues it.
 *
 * @param evidence completes the state's meaning; may be empty
 * @param hasDiverged whether the evidence shows that the source has another history
 */
record ChainEnd(ChainState state, Segment.Link last, String evidence, boolean hasDiverged) {
    ChainEnd(ChainState state, Segment.Link last, String evidence) {
        this(state, last, evidence, false);
    }

    /** Finds the source's chain. A full comparison of the content can take as long as a restore. */
    static ChainEnd find(List<Chain> chains, Side source, Job job) throws IOException {
        Candidates candidates = new Candidates(chains, source);
        Optional<Chain> own = candidates.first();
        requireNoDenial(own.map(List::of).orElse(chains));
        if (own.isEmpty()) {
            return new ChainEnd(ChainState.NONE,
                    new Segment.Link(BackupHeader.getDefaultInstance(), ByteString.EMPTY), "");
        }
        Segment.Link last = own.get().last().orElseThrow();
        // A newer chain without an intact segment may be the source's too.
        if (!own.get().hasIntactEnd() || chains.getLast().isOrphan()) {
            return new ChainEnd(ChainState.DAMAGED, last, "",
                    Identities.doubt(last.header(), source).filter(Doubt::isDivergence)
                            .isPresent());
        }
        HistoryProof proof = job.proof(source);
        Optional<Doubt> doubt = proof.doubtToAppend(own.get());
        Optional<Chain> past = doubt.isEmpty()
                ? own
                : candidates.fallback(own.get(), doubt.get(), proof);
        return past.isPresent()
                ? proved(past.get().last().orElseThrow(), source, job.settings().clock())
                : doubted(last, doubt.orElseThrow());
    }

    /*
     * The operator can grant a missing permission, and the old chain then continues. Beside a readable chain of this cluster, a denied one
     * may be a drill's, and must not stop the backup.
     */
    private static void requireNoDenial(List<Chain> candidates) throws IOException {
        for (Chain chain : candidates) {
            var denial = chain.denialOfEnd();
            if (denial.isPresent()) {
                throw new IOException(
                        denial.get().getMessage()
                                + ". Grant read access to this file, or use a different DEST");
            }
        }
    }

    private static ChainEnd doubted(Segment.Link last, Doubt doubt) {
        ChainState state = switch (doubt) {
            case OTHER_CLUSTER -> ChainState.NONE;
            case BEHIND -> ChainState.RESTORED;
            default -> ChainState.UNPROVEN;
        };
        return new ChainEnd(state, last, state == ChainState.UNPROVEN ? doubt.text() : "",
                doubt.isDivergence());
    }

    /** The state of a source that has the history up to {@code last}. Reads nothing from DEST. */
    static ChainEnd proved(Segment.Link last, Side source, InstantSource clock) {
        if (clock.millis() < last.header().getTimeMillis() - ChainState.CLOCK_STEP_MILLIS_MAX) {
            return new ChainEnd(ChainState.CLOCK_BACK, last, "");
        }
        try {
            Changes.requireReachable(source, last.header().getRevision(), "backup");
            return new ChainEnd(ChainState.CURRENT, last, "");
        } catch (NeedsSnapshot gap) {
            return new ChainEnd(ChainState.GAP, last, Calls.text(gap));
        }
    }

    /** The newest chain from which a new chain has diverged; 0 for none. */
    long divergedChain() {
        return hasDiverged ? last.header().getChain() : last.header().getDivergedChain();
    }

    /** Why a new chain begins. */
    String reason() {
        return state.meaning + (evidence.isEmpty() ? "" : ": " + evidence)
                + (state == ChainState.NONE
                        ? ""
                        : "; chain " + last.header().getChain() + " ends at revision "
                                + last.header().getRevision());
    }
}
