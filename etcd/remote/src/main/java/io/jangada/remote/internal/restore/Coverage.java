// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.restore;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The moments that a chain has recorded, and those that it can restore.
 *
 * @param headers of its first and last segment, and of its snapshots; empty if no file is intact
 */
public record Coverage(Chain chain, List<BackupHeader> headers, List<Span> spans) {
    static Coverage of(Chain chain) throws IOException {
        List<BackupHeader> headers = new ArrayList<>();
        chain.first().ifPresent(first -> headers.add(first.header()));
        chain.last().ifPresent(last -> headers.add(last.header()));
        List<Span> spans = chain.spans();
        spans.forEach(span -> headers.add(span.start()));
        return new Coverage(chain, List.copyOf(headers), spans);
    }

    /** The cluster's ID; 0 if no file is intact. */
    public long cluster() {
        return headers.isEmpty() ? 0 : headers.getFirst().getCluster();
    }

    /** Why the chain began. */
    public String reason() {
        return headers.isEmpty() ? "unknown" : headers.getFirst().getReason();
    }

    /** Whether the chain was recording at {@code moment}. A restored or emptied source makes it doubtful which chain is the latest. */
    boolean claims(Moment moment, Coverage newest) {
        return switch (moment) {
            case Moment.AtRevision(long revision) ->
                isWithin(revision, headers, BackupHeader::getRevision);
            case Moment.AtTime time ->
                isWithin(time.millis(), headers, BackupHeader::getTimeMillis);
            case Moment.Latest ignored ->
                equals(newest) || !headers.stream().allMatch(newest::supersedes);
        };
    }

    /* The chains of two commands can overlap. A common run of a member proves that they have one history. */
    private boolean supersedes(BackupHeader older) {
        var revisions = headers.stream().mapToLong(BackupHeader::getRevision).summaryStatistics();
        boolean isSameHistory = headers.stream()
                .anyMatch(own -> !Collections.disjoint(own.getRunsList(), older.getRunsList()));
        return older.getCluster() == cluster()
                && older.getRevision() <= (isSameHistory ? revisions.getMax() : revisions.getMin());
    }

    /** The span that restores {@code moment} with the fewest segments, or else from the history in a later snapshot. */
    Optional<Span> spanOf(Moment moment) {
        return spans.reversed().stream().filter(span -> covers(span, moment)).findFirst()
                .or(() -> spans.stream()
                        .filter(span -> moment instanceof Moment.AtRevision(long revision)
                                && span.historyRevision() <= revision
                                && revision <= span.start().getRevision())
                        .findFirst());
    }

    private boolean covers(Span span, Moment moment) {
        List<BackupHeader> ends = List.of(span.start(), span.end());
        return switch (moment) {
            case Moment.AtRevision(long revision) ->
                isWithin(revision, ends, BackupHeader::getRevision);
            case Moment.AtTime time -> isWithin(time.millis(), ends, BackupHeader::getTimeMillis);
            case Moment.Latest ignored -> span.end().getNumber() == chain.lastNumber();
        };
    }

    private static boolean isWithin(long value, List<BackupHeader> headers,
            ToLongFunction<BackupHeader> field) {
        var range = headers.stream().mapToLong(field).summaryStatistics();
        return range.getMin() <= value && value <= range.getMax();
    }
}
