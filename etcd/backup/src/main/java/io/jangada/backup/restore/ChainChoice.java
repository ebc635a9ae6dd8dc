// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The chains that a moment can mean (docs/spec/Chains.tla). A restore proceeds only if there is exactly one.
 *
 * <p>The newest chain has the latest state if all others {@linkplain Lineage lead to it}. Otherwise DEST holds several histories. No file
 * shows which of them is production's, and which a test copy's, so the user must choose a chain for any moment.
 *
 * @param chains the oldest first
 */
record ChainChoice(List<Chain> chains, Lineage lineage) {
    /** Reads the ends of {@code listed}, the oldest first. */
    static ChainChoice among(List<Chain> listed) throws IOException {
        try {
            Chain.loadEnds(listed);
        } catch (IOException failed) {
            throw new IOException(
                    FileErrors.message(failed) + ". To read only one backup chain, add --chain",
                    failed);
        }
        List<Chain> chains = new ArrayList<>();
        List<BackupHeader> ends = new ArrayList<>();
        for (Chain chain : listed) {
            chain.last().ifPresent(last -> ends.add(last.header()));
            // A failed first write can leave a chain that never had any content.
            if (chain.lastNumber() > 1 || chain.files().size() > 1 || chain.last().isPresent()
                    || chain.equals(listed.getLast())) {
                chains.add(chain);
            }
        }
        return new ChainChoice(chains, Lineage.of(chains, ends));
    }

    /** The last chain of each history, the oldest first. */
    List<Chain> heads() {
        List<Chain> heads = new ArrayList<>();
        Set<Long> passed = new HashSet<>();
        for (Chain chain : chains.reversed()) {
            if (!passed.contains(chain.number())) {
                heads.addFirst(chain);
                end(chain.number()).ifPresent(end -> lineage.before(end).keySet().stream()
                        .filter(older -> !isAhead(older, end)).forEach(passed::add));
            }
        }
        return heads;
    }

    /* Two commands can record one cluster into two chains for a while. */
    private boolean isAhead(long older, BackupHeader newer) {
        return end(older).filter(end -> end.getRevision() > newer.getRevision()).isPresent();
    }

    /** Why each of the other {@link #heads} may not lead to the newest chain, in words. */
    List<String> doubts() {
        long newest = chains.getLast().number();
        return heads().stream().map(Chain::number).filter(older -> older != newest)
                .map(older -> "backup chain " + newest + " might not be a continuation of chain "
                        + older
                        + ": " + end(newest).map(end -> doubt(older, end))
                                .orElse("it has no readable file of recorded changes"))
                .toList();
    }

    private String doubt(long older, BackupHeader newest) {
        if (lineage.before(newest).containsKey(older)) {
            return "it ends at a lower revision";
        }
        return newest.getRetention().getAncestry().getProvenRestartList().contains(older)
                ? "both were recorded at the same time"
                : "neither a running member nor a clean restart links them";
    }

    /** The chains that keep their last state until the operator deletes them. */
    Set<Long> kept(long nowMillis) {
        Set<Long> kept = new TreeSet<>(lineage.lastNumbers().keySet());
        for (BackupHeader end : lineage.ends().values()) {
            if (end.getChain() == chains.getLast().number()
                    || ChainFacts.of(end).mayHaveWriter(nowMillis)) {
                kept.remove(end.getChain());
            }
            kept.removeIf(older -> !isAhead(older, end) && end(older)
                    .filter(one -> ChainFacts.of(one).isReplacedBy(lineage.link(older, end)))
                    .isPresent());
        }
        return kept;
    }

    /** The chains that were recording at {@code moment}, or else those whose snapshots have it in their history. */
    List<Chain> having(Moment moment) throws IOException {
        if (moment instanceof Moment.Latest) {
            return heads();
        }
        List<Chain> found = new ArrayList<>();
        for (Chain chain : chains) {
            if (Coverage.ofEnds(chain).claims(moment) && !isArchivedPast(chain)) {
                found.add(chain);
            }
        }
        if (found.isEmpty()) {
            for (Chain chain : chains) {
                if (Coverage.of(chain).spanOf(moment).isPresent()) {
                    found.add(chain);
                }
            }
        }
        return found;
    }

    /* An unreadable chain could claim any moment. But a store archives by age, so this one ended before the readable chains did. */
    private boolean isArchivedPast(Chain chain) {
        return end(chain.number()).isEmpty() && !chain.equals(chains.getLast())
                && chain.damageOf(new FileName(chain.number(), chain.lastNumber(), Kind.SEGMENT))
                        .filter(DamagedFileException::isArchived).isPresent();
    }

    private Optional<BackupHeader> end(long chain) {
        return Optional.ofNullable(lineage.ends().get(chain));
    }
}
