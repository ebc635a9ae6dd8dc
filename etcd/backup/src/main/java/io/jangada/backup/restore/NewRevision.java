// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The revision at which a restored cluster starts. It must exceed each revision that a client has seen. Otherwise a running watch misses
 * writes, and an outdated compare-and-swap can succeed. Immutable.
 *
 * @param highest the highest revision that is known to have existed
 * @param clockLead by how much a chain's last revision, plus the margin, was ahead of the clock in microseconds; at least 0
 */
public record NewRevision(long highest, long clockLead) {
    /** For the writes that the backup has missed. */
    private static final long MARGIN = 1_000_000_000;

    /** For a single snapshot, whose time is unknown. */
    public NewRevision(long highest) {
        this(highest, 0);
    }

    /** Reads the end of each chain, because clients may have seen any of the histories. */
    public static NewRevision after(ChainFiles files) throws IOException {
        List<Chain> chains = files.chains();
        Chain.loadEnds(chains);
        long highest = 0;
        long clockLead = 0;
        for (Chain chain : chains) {
            long ofSegments = chain.last().map(end -> end.header().getRevision()).orElse(0L);
            long ofSnapshot = chain.newestSpan().map(span -> span.end().getRevision()).orElse(0L);
            highest = Math.max(highest, Math.max(ofSegments, ofSnapshot));
            clockLead = Math.max(clockLead, chain.last().map(end -> ofSegments + MARGIN
                    - TimeUnit.MILLISECONDS.toMicros(end.header().getTimeMillis())).orElse(0L));
        }
        return new NewRevision(highest, clockLead);
    }

    /** Also exceeds {@code revision}. */
    public NewRevision above(long revision) {
        return new NewRevision(Math.max(highest, revision), clockLead);
    }

    /**
     * The revision of a restore at {@code now}: at least the microseconds since 1970, plus the lead. No
     * cluster writes as fast as that number grows. So it also exceeds the revisions of an earlier restore from the same chains that was never
     * backed up. It stays below 2^53, which JavaScript and Prometheus hold exactly, until about the year 2255.
     */
    public long at(Instant now) {
        return Math.max(highest + MARGIN,
                ChronoUnit.MICROS.between(Instant.EPOCH, now) + clockLead);
    }
}
