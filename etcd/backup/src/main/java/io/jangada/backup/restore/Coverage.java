// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Span;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * The moments that a chain has recorded, and those that it can restore.
 *
 * @param headers of its first and last segment, and of its snapshots; empty if no file is intact
 */
public record Coverage(Chain chain, List<BackupHeader> headers, List<Span> spans) {
    static Coverage of(Chain chain) throws IOException {
        return of(chain, chain.spans());
    }

    private static Coverage of(Chain chain, List<Span> spans) throws IOException {
        List<BackupHeader> headers = new ArrayList<>();
        chain.first().ifPresent(first -> headers.add(first.header()));
        chain.last().ifPresent(last -> headers.add(last.header()));
        spans.forEach(span -> headers.add(span.start()));
        return new Coverage(chain, List.copyOf(headers), spans);
    }

    /** Leaves out all snapshots but the newest, and so reads only the chain's ends. */
    static Coverage ofEnds(Chain chain) throws IOException {
        return of(chain, chain.newestSpan().stream().toList());
    }

    /** Like {@link #spanOf}, but reads older files only if the newest snapshot does not serve. */
    static Optional<Span> findSpan(Chain chain, Moment moment) throws IOException {
        Optional<Span> newest = chain.newestSpan().filter(span -> covers(chain, span, moment));
        return newest.isPresent() ? newest : of(chain).spanOf(moment);
    }

    /** The cluster's ID; 0 if no file is intact. */
    public long cluster() {
        return headers.isEmpty() ? 0 : headers.getFirst().getCluster();
    }

    /** Why the chain began. */
    public String reason() {
        return headers.isEmpty() ? "unknown" : headers.getFirst().getReason();
    }

    /** The retention record of the last intact segment; empty if it records no period. */
    public Optional<ChainFacts> retention() {
        return headers.stream().max(Comparator.comparingLong(BackupHeader::getNumber))
                .map(ChainFacts::of).filter(ChainFacts::hasPeriod);
    }

    /** A retention period as {@code --keep} accepts it. */
    public static String periodText(long millis) {
        Duration period = Duration.ofMillis(millis);
        return period.equals(Duration.ofDays(period.toDays()))
                ? period.toDays() + "d"
                : GoText.duration(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Whether the chain may have been recording at {@code moment}. */
    boolean claims(Moment moment) {
        return switch (moment) {
            case Moment.AtRevision(long revision) ->
                mayInclude(revision, BackupHeader::getRevision);
            case Moment.AtTime time -> mayInclude(time.millis(), BackupHeader::getTimeMillis);
            case Moment.Latest _ -> true;
        };
    }

    /* An unreadable segment at either end can hold any value beyond the known ones. */
    private boolean mayInclude(long value, ToLongFunction<BackupHeader> field) {
        var known = headers.stream().mapToLong(field).summaryStatistics();
        var numbers = chain.files().keySet().stream().mapToLong(FileName::number)
                .summaryStatistics();
        return (known.getMin() <= value || isUnreadable(numbers.getMin()))
                && (value <= known.getMax() || isUnreadable(numbers.getMax()));
    }

    private boolean isUnreadable(long segment) {
        return chain.damageOf(new FileName(chain.number(), segment, Kind.SEGMENT))
                .filter(DamagedFileException::isUnreadable).isPresent();
    }

    /** The span that restores {@code moment} with the fewest segments, or else from the history in a later snapshot. */
    Optional<Span> spanOf(Moment moment) {
        return spans.reversed().stream().filter(span -> covers(chain, span, moment)).findFirst()
                .or(() -> spans.stream()
                        .filter(span -> moment instanceof Moment.AtRevision(long revision)
                                && span.historyRevision() <= revision
                                && revision <= span.start().getRevision())
                        .findFirst());
    }

    private static boolean covers(Chain chain, Span span, Moment moment) {
        List<BackupHeader> ends = List.of(span.start(), span.end());
        return switch (moment) {
            case Moment.AtRevision(long revision) ->
                isWithin(revision, ends, BackupHeader::getRevision);
            case Moment.AtTime time -> isWithin(time.millis(), ends, BackupHeader::getTimeMillis);
            case Moment.Latest _ -> span.end().getNumber() == chain.lastNumber();
        };
    }

    private static boolean isWithin(long value, List<BackupHeader> headers,
            ToLongFunction<BackupHeader> field) {
        var range = headers.stream().mapToLong(field).summaryStatistics();
        return range.getMin() <= value && value <= range.getMax();
    }
}
