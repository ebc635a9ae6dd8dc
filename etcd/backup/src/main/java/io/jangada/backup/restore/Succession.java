// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.identity.Kinship;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides whether a newer chain takes the place of an older one, or may be from a copy of its cluster. */
record Succession(Chain older, Chain newer) {
    /** Release 0.5.0 records where the predecessor stood only in the reason for a new chain. */
    private static final Pattern PREDECESSOR = Pattern
            .compile("; chain (\\d{1,18}) ends at revision (\\d{1,18})$");

    /** Why the newer chain may not continue the older one, in words; empty if it does. */
    Optional<String> doubt() throws IOException {
        if (older.last().isEmpty() && sameSourceChains().contains(older.number())
                && lastSegmentAtStart() >= older.lastNumber()) {
            return Optional.empty();
        }
        if (older.last().isEmpty() || newer.first().isEmpty() || newer.last().isEmpty()) {
            return because("one of the two backup chains has no readable file of recorded changes");
        }
        Kinship kinship = Kinship.of(older, newer);
        if (kinship == Kinship.SAME_RUN) {
            // Two commands can record one cluster, so these chains may overlap.
            return end(older).getRevision() <= end(newer).getRevision()
                    ? Optional.empty()
                    : because("the newer backup chain ends at a lower revision than the older one");
        }
        if (kinship == Kinship.OTHER) {
            return because(
                    "the two backup chains were recorded from clusters with different IDs or addresses");
        }
        if (kinship == Kinship.SAME_ADDRESS || start().getDivergedChain() == older.number()
                || start().getRevision() < end(older).getRevision()) {
            return because(
                    "the cluster was restored, copied or emptied between the two backup chains");
        }
        if (mayOverlap()) {
            return because("the two backup chains may have been recorded at the same time");
        }
        return kinship == Kinship.UNKNOWN && skipsRevisions()
                ? because(
                        "revisions are missing between the two backup chains, so the cluster may have been"
                                + " restored with a revision bump")
                : Optional.empty();
    }

    private Optional<String> because(String reason) {
        return Optional.of("backup chain " + newer.number()
                + " might not be a continuation of chain " + older.number()
                + ": " + reason);
    }

    /** Whether the older chain may have grown after the newer one began. A lost end could hide that. */
    boolean mayOverlap() throws IOException {
        if (newer.first().isPresent() && lastSegmentAtStart() != 0) {
            return older.lastNumber() != lastSegmentAtStart();
        }
        if (older.last().isEmpty() || newer.first().isEmpty()
                || end(older).getNumber() < older.lastNumber()) {
            return true;
        }
        BackupHeader end = end(older);
        // The clocks of two commands can differ. But a chain inherits the recorded time of its predecessor.
        Matcher seen = PREDECESSOR.matcher(start().getReason());
        boolean hasChanged = seen.find() && Long.parseLong(seen.group(1)) == older.number()
                && (end.getRevision() != Long.parseLong(seen.group(2))
                        || end.getRecordedMillis() > start().getRecordedMillis());
        return hasChanged || end.getTimeMillis() > start().getTimeMillis();
    }

    /** Whether the source of the newer chain was recorded before the older chain began. Those earlier chains may have expired. */
    boolean hasEarlierSource() throws IOException {
        return sameSourceChains().stream().anyMatch(number -> number < older.number());
    }

    private List<Long> sameSourceChains() throws IOException {
        return newer.first().isEmpty()
                ? List.of()
                : start().getRetention().getAncestry().getSameSourceList();
    }

    private boolean skipsRevisions() throws IOException {
        long reached = end(older).getRevision();
        return start().getRevision() > reached
                && newer.spans().stream().allMatch(span -> span.historyRevision() > reached);
    }

    /** Whether the newer chain's own files show that it followed the older one. This reads no file of the older chain. */
    boolean isRecorded() throws IOException {
        if (newer.first().isEmpty()) {
            return false;
        }
        if (start().getRetention().hasAncestry()) {
            return lastSegmentAtStart() == older.lastNumber()
                    && start().getDivergedChain() < older.number();
        }
        Matcher seen = PREDECESSOR.matcher(start().getReason());
        return seen.find() && Long.parseLong(seen.group(1)) >= older.number()
                && Long.parseLong(seen.group(2)) <= start().getRevision();
    }

    /* Where the older chain ended when the newer one began; 0 if their addresses differ, or release 0.5.0 began the newer one. */
    private long lastSegmentAtStart() throws IOException {
        return start().getRetention().getAncestry().getLastSegmentsOrDefault(older.number(), 0);
    }

    private BackupHeader start() throws IOException {
        return newer.first().orElseThrow().header();
    }

    private static BackupHeader end(Chain chain) throws IOException {
        return chain.last().orElseThrow().header();
    }
}
