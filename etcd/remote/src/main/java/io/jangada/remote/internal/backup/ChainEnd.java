// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Changes;
import io.jangada.remote.internal.reader.NeedsSnapshot;
import io.jangada.remote.internal.reader.Side;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The end of the source's last chain, and whether the source continues it.
 *
 * @param evidence completes the state's meaning; may be empty
 */
record ChainEnd(ChainState state, Segment.Link last, String evidence) {
    /** Clusters with the same flags have the same ID. So a chain that is proved to be the source's comes before a newer one. */
    static ChainEnd find(List<Chain> chains, Side source, InstantSource clock) throws IOException {
        Chain own = null;
        for (Chain chain : chains.reversed()) {
            Optional<BackupHeader> last = chain.last().map(Segment.Link::header)
                    .filter(one -> one.getCluster() == source.clusterId());
            if (last.isPresent() && source.hasRunSince(last.get().getRunsList())) {
                own = chain;
                break;
            }
            own = own == null && last.isPresent() ? chain : own;
        }
        if (own == null) {
            return new ChainEnd(ChainState.NONE,
                    new Segment.Link(BackupHeader.getDefaultInstance(), ByteString.EMPTY), "");
        }
        Segment.Link last = own.last().orElseThrow();
        // A newer chain without an intact segment may be the source's too.
        return last.header().getNumber() < own.lastNumber() || chains.getLast().last().isEmpty()
                ? new ChainEnd(ChainState.DAMAGED, last, "")
                : at(last, source, clock);
    }

    static ChainEnd at(Segment.Link last, Side source, InstantSource clock) {
        try {
            return new ChainEnd(state(last.header(), source, clock), last, "");
        } catch (NeedsSnapshot gap) {
            return new ChainEnd(ChainState.GAP, last, Calls.text(gap));
        }
    }

    private static ChainState state(BackupHeader last, Side source, InstantSource clock) {
        if (source.clusterId() != last.getCluster()) {
            return ChainState.NONE;
        }
        if (source.revision() < last.getRevision()) {
            return ChainState.RESTORED;
        }
        if (!source.hasRunSince(last.getRunsList())) {
            return ChainState.UNPROVEN;
        }
        if (clock.millis() < last.getTimeMillis() - ChainState.CLOCK_STEP_MILLIS_MAX) {
            return ChainState.CLOCK_BACK;
        }
        Changes.requireReachable(source, last.getRevision(), "backup");
        return ChainState.CURRENT;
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
