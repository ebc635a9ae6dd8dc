// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupAncestry;
import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.Lineage.Link;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.identity.Identities;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The end of the source's last chain, and whether the source continues it (docs/spec/Chains.tla).
 *
 * <ol>
 * <li>A writer appends only to a chain with which the source shares a run, after a comparison. Otherwise it begins a new chain.
 * <li>Without a run, the new chain follows only the chain that this process has left. A new process follows a chain whose writer has
 * recorded its stop. The source must also have that chain's identity, and a comparison must prove that it has the chain's end.
 * </ol>
 *
 * @param evidence completes the state's meaning; may be empty
 * @param link from that chain to a new one
 */
record ChainEnd(ChainState state, Segment.Link last, String evidence, Link link) {
    /**
     * Finds the source's chain. It reads older chains only if the newest is not the source's.
     *
     * @param left the last segment of the chain that this process has left; the default instance if there is none
     */
    static ChainEnd find(List<Chain> chains, Side source, Job job, BackupHeader left)
            throws IOException {
        List<Chain> candidates = candidates(chains, source);
        long runChain = 0;
        for (Chain chain : candidates) {
            runChain = source.hasRunSince(header(chain).getRunsList()) ? chain.number() : runChain;
        }
        Optional<ChainEnd> newest = Optional.empty();
        for (Chain chain : candidates.reversed()) {
            if (source.hasRunSince(header(chain).getRunsList()) && !isReplaced(chain, candidates)) {
                return duringRun(chain, chains.getLast().isOrphan(), source, job);
            }
            Segment.Link last = chain.last().orElseThrow();
            Optional<String> doubt = doubtOfRestart(chain, source, left, runChain);
            if (doubt.isEmpty()) {
                doubt = job.proof(source).doubtOfEnd(chain).map(Doubt::text);
            }
            ChainEnd end = new ChainEnd(ChainState.RESTARTED, last, doubt.orElse(""),
                    doubt.isEmpty() ? Link.RESTART : Link.NONE);
            if (end.link() != Link.NONE) {
                return end;
            }
            newest = newest.or(() -> Optional.of(end));
        }
        requireNoDenial(candidates.isEmpty() ? chains : List.of());
        return newest.orElse(new ChainEnd(ChainState.NONE,
                new Segment.Link(BackupHeader.getDefaultInstance(), ByteString.EMPTY), "",
                Link.NONE));
    }

    /* The readable chains with the source's cluster ID. Only the newest chain is worth a retry, if DEST fails. */
    private static List<Chain> candidates(List<Chain> chains, Side source) throws IOException {
        if (!chains.isEmpty() && chains.getLast().last()
                .filter(end -> source.hasRunSince(end.header().getRunsList())).isPresent()) {
            return List.of(chains.getLast());
        }
        Set<Long> numbers = ReadableEnds.of(chains).stream()
                .filter(end -> end.getCluster() == source.clusterId()).map(BackupHeader::getChain)
                .collect(Collectors.toSet());
        return chains.stream().filter(chain -> numbers.contains(chain.number())).toList();
    }

    /* A VM can return to an earlier run. Retention would then treat the chain and its successor as one history. */
    private static boolean isReplaced(Chain chain, List<Chain> all) throws IOException {
        for (Chain later : all) {
            if (header(later).getRetention().getAncestry().getSameRunList()
                    .contains(chain.number())) {
                return true;
            }
        }
        return false;
    }

    /* A newer chain without an intact segment may be the source's too. */
    private static ChainEnd duringRun(Chain chain, boolean hasOrphan, Side source, Job job)
            throws IOException {
        requireNoDenial(List.of(chain));
        Segment.Link last = chain.last().orElseThrow();
        Optional<Doubt> doubt = job.proof(source).doubtToAppend(chain);
        Link link = doubt.filter(Doubt::isDivergence).isPresent() ? Link.NONE : Link.RUN;
        if (!chain.hasIntactEnd() || hasOrphan) {
            return new ChainEnd(ChainState.DAMAGED, last, "", link);
        }
        return doubt.map(found -> new ChainEnd(ChainState.UNPROVEN, last, found.text(), link))
                .orElseGet(() -> proved(last, source, job.settings().clock()));
    }

    /*
     * Why the source may not be that of the chain after a restart. If it has run since an older chain, this chain is either a
     * copy's, or was recorded at another member behind a load balancer. In the second case it follows that chain, and has equal events.
     */
    private static Optional<String> doubtOfRestart(Chain chain, Side source, BackupHeader left,
            long runChain) throws IOException {
        BackupHeader end = header(chain);
        if (runChain != 0 && runChain < chain.number()
                && !end.getRetention().getAncestry().getSameSourceList().contains(runChain)) {
            return Optional.of("the chain does not follow the one with the cluster's run");
        }
        Optional<Doubt> doubt = Identities.doubt(end, source);
        if (doubt.isPresent()) {
            return doubt.map(Doubt::text);
        }
        if (left.getChain() != 0) {
            return Lineage.shareRun(end, left)
                    ? Optional.empty()
                    : Optional.of("this process was writing another chain");
        }
        return chain.hasIntactEnd() && ChainFacts.of(end).writer().getHasStopped()
                ? Optional.empty()
                : Optional.of("the chain's writer was killed, or still runs");
    }

    /* The operator can grant a missing permission, and the old chain then continues. */
    private static void requireNoDenial(List<Chain> chains) throws IOException {
        for (Chain chain : chains) {
            var denial = chain.denialOfEnd();
            if (denial.isPresent()) {
                throw new IOException(denial.get().getMessage()
                        + ". Grant read access to this file, or use a different DEST");
            }
        }
    }

    private static BackupHeader header(Chain chain) throws IOException {
        return chain.last().orElseThrow().header();
    }

    /** The state of a source that has the history up to {@code last}. Reads nothing from DEST. */
    static ChainEnd proved(Segment.Link last, Side source, InstantSource clock) {
        if (clock.millis() < last.header().getTimeMillis() - ChainState.CLOCK_STEP_MILLIS_MAX) {
            return new ChainEnd(ChainState.CLOCK_BACK, last, "", Link.RUN);
        }
        try {
            Changes.requireReachable(source, last.header().getRevision(), "backup");
            return new ChainEnd(ChainState.CURRENT, last, "", Link.RUN);
        } catch (NeedsSnapshot gap) {
            return new ChainEnd(ChainState.GAP, last, Calls.text(gap), Link.RUN);
        }
    }

    /** Records in the first header of a new chain why it begins, and which chains lead to it. */
    void describe(BackupHeader.Builder first, Lineage lineage) {
        BackupHeader end = last.header();
        first.setDivergedChain(
                link == Link.NONE ? end.getChain() : end.getDivergedChain())
                .setReason(state.meaning + (evidence.isEmpty() ? "" : ": " + evidence)
                        + (state == ChainState.NONE
                                ? ""
                                : "; chain " + end.getChain() + " ends at revision "
                                        + end.getRevision()));
        BackupAncestry.Builder ancestry = first.getRetentionBuilder().getAncestryBuilder();
        lineage.add(ancestry.setRecordedMillis(first.getRecordedMillis()), end.getChain(), link);
        first.getRetentionBuilder().setAncestry(lineage.completed(first.build()));
    }
}
