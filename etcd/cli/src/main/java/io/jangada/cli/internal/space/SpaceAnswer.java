// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.space;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceReport;
import io.jangada.api.internal.SpaceUse;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.toolclient.output.GoText;
import java.util.List;

/** The output of {@code du} for the keys with {@code prefix}. People get rounded sizes; JSON has bytes. */
record SpaceAnswer(ByteString prefix, SpaceReport report) implements Answer {
    /** The name comes last, so that it cannot shift a figure. */
    private static final String ROW = "%7s  %7s  %7s  %7s  %8s  %8s  %s";

    @Override
    public void simple(Lines lines) {
        lines.line(
                GoText.size(report.getInUseBytes()) + " in use at revision " + report.getRevision()
                        + (report.getQuotaBytes() == 0
                                ? ", without a quota."
                                : ", of a quota of " + GoText.size(report.getQuotaBytes())
                                        + "."));
        String scope = prefix.isEmpty() ? "" : " with the prefix " + GoText.quoted(prefix);
        if (report.getKeysCount() == 0) {
            lines.line("There are no keys" + scope + ", not even in the history.");
            return;
        }
        lines.line("The keys" + scope + " take " + GoText.size(report.getTotal().getBytes())
                + ". A compaction at that revision would free "
                + GoText.size(report.getCompactableBytes()) + " of that.");
        table(lines, "BY PREFIX", report.getPartsList());
        if (report.getRest().getKeyCount() > 0) {
            lines.line(row(report.getRest(), "smaller prefixes and keys"));
        }
        if (report.getOtherBytes() > 0) {
            lines.line(row(report.getOtherBytes(),
                    prefix.isEmpty() ? "being compacted" : "outside the prefix"));
        }
        lines.line(row(report.getOverheadBytes(), "leases and fixed overhead"));
        table(lines, "LARGEST KEYS", report.getKeysList());
    }

    private static void table(Lines lines, String heading, List<SpaceUse> rows) {
        lines.line("");
        lines.line(ROW.formatted("SIZE", "CURRENT", "HISTORY", "DELETED", "KEYS", "VERSIONS",
                heading));
        rows.forEach(use -> lines.line(row(use, name(use))));
    }

    private static String row(SpaceUse use, String name) {
        return ROW.formatted(GoText.size(use.getBytes()), GoText.size(use.getCurrentBytes()),
                GoText.size(use.getHistoryBytes()),
                GoText.size(use.getDeletedBytes()), use.getKeyCount(), use.getVersionCount(), name);
    }

    private static String row(long bytes, String name) {
        return ROW.formatted(GoText.size(bytes), "", "", "", "", "", name);
    }

    /** The name in quotes, with escapes for all that is not printable. */
    static String name(SpaceUse use) {
        return GoText.quoted(use.getName()) + (use.getIsCut() ? "..." : "");
    }

    @Override
    public Object json() {
        return report;
    }
}
