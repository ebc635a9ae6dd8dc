// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Span;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Promises;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The chains of a backup, with their snapshots and the moments that they restore.
 *
 * @param kept the chains whose last state never expires
 */
record ChainsAnswer(Catalog catalog, List<Coverage> coverages, Set<Long> kept,
        Moments moments) implements Answer {
    @Override
    public void simple(Lines lines) {
        for (Coverage coverage : coverages) {
            catalog.describe(coverage).forEach(lines::line);
            coverage.spans()
                    .forEach(span -> lines.line("  snapshot: " + snapshot(span) + ", revision "
                            + span.start().getRevision() + ", "
                            + moments.text(span.start().getTimeMillis())));
            lines.line("  size:     " + GoText.size(coverage.chain().bytes()));
            coverage.retention().ifPresent(facts -> lines.line("  keeps:    "
                    + Coverage.periodText(facts.keepMillis())
                    + start(facts).map(start -> "; history should begin at "
                            + moments.text(start.getTimeMillis()) + " in chain " + start.getChain())
                            .orElse("")));
            if (kept.contains(coverage.chain().number())) {
                lines.line("  stays:    its last state, " + GoText.size(lastStateBytes(coverage))
                        + ", until \"backup forget --chain " + coverage.chain().number() + "\"");
            }
        }
        if (!kept.isEmpty()) {
            lines.line("these last states never expire, and take "
                    + GoText.size(coverages.stream().mapToLong(this::keptBytes).sum()) + " in all");
        }
    }

    @Override
    public Object json() {
        return coverages.stream().map(coverage -> new TreeMap<>(Map.of("chain",
                coverage.chain().number(), "cluster", GoText.id(coverage.cluster()),
                "began", coverage.reason(), "bytes", coverage.chain().bytes(), "keptBytes",
                keptBytes(coverage), "problems",
                coverage.chain().problems(),
                "retention", coverage.retention().map(this::retentionJson).orElse(Map.of()),
                "restores", Span.joined(coverage.spans()).stream().map(this::rangeJson).toList(),
                "snapshots", coverage.spans().stream().map(this::snapshotJson).toList()))).toList();
    }

    private Map<String, Object> retentionJson(ChainFacts facts) {
        Map<String, Object> json = new TreeMap<>(
                Map.of("keep", Coverage.periodText(facts.keepMillis())));
        start(facts).ifPresent(start -> json.putAll(Map.of("firstChain", start.getChain(),
                "firstTime", moments.text(start.getTimeMillis()))));
        return json;
    }

    /* The writer of another chain may have moved it. */
    private Optional<BackupStart> start(ChainFacts facts) {
        return new Promises(new Inventory(
                coverages.stream().flatMap(one -> one.retention().stream()).toList(), Map.of()),
                Set.of())
                .starts().stream().filter(start -> start.getChain() == facts.number()).findFirst();
    }

    private Map<String, Object> rangeJson(Span span) {
        return new TreeMap<>(Map.of("firstRevision", span.historyRevision(), "lastRevision",
                span.end().getRevision(),
                "firstTime", moments.text(span.start().getTimeMillis()), "lastTime",
                moments.text(span.end().getTimeMillis())));
    }

    private Map<String, Object> snapshotJson(Span span) {
        return new TreeMap<>(Map.of("file", snapshot(span), "revision", span.start().getRevision(),
                "time", moments.text(span.start().getTimeMillis())));
    }

    private static String snapshot(Span span) {
        return FileName.of(span.start(), FileName.Kind.SNAPSHOT).toString();
    }

    private long keptBytes(Coverage coverage) {
        return kept.contains(coverage.chain().number()) ? lastStateBytes(coverage) : 0;
    }

    /* The newest snapshot, and the segments after it. */
    private static long lastStateBytes(Coverage coverage) {
        long first = coverage.spans().isEmpty()
                ? 0
                : coverage.spans().getLast().start().getNumber();
        return coverage.chain().files().entrySet().stream()
                .filter(file -> file.getKey().number() >= first)
                .mapToLong(Map.Entry::getValue).sum();
    }
}
