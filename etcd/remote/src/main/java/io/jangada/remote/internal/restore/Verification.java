// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.restore;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.chain.DamagedFileException;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.chain.FileName.Kind;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.chain.Span;
import io.jangada.remote.internal.reader.TempFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Reads every file of a backup, and builds a snapshot of its latest moment as a trial. It changes nothing. */
public record Verification(ChainFiles files, Moments moments, Path tempDir) {
    /**
     * The outcome.
     *
     * @param catalog without the damaged files
     * @param problems empty if the backup is intact
     */
    public record Result(Catalog catalog, List<String> problems) {}

    /** Checks the chain with the number {@code only}, or all for 0. */
    public Result run(long only) throws IOException {
        Map<Long, List<DamagedFileException>> damage = new HashMap<>();
        for (Coverage coverage : Catalog.of(files, moments, only).coverages()) {
            readAll(coverage);
            damage.put(coverage.chain().number(), coverage.chain().damage());
        }
        // Retention may have deleted files meanwhile. A new listing shows which are really missing.
        Catalog catalog = Catalog.of(files, moments, only);
        List<String> problems = new ArrayList<>();
        for (Coverage coverage : catalog.coverages()) {
            damage.getOrDefault(coverage.chain().number(), List.of()).stream()
                    .filter(one -> !one.isMissing()).forEach(coverage.chain()::exclude);
            problems.addAll(coverage.chain().problems());
            warnOfMissingManifests(coverage.chain());
        }
        Coverage newest = catalog.coverages().getLast();
        Optional<Span> span = newest.spanOf(new Moment.Latest());
        if (span.isPresent()) {
            tryToRestore(newest.chain(), span.get());
        } else {
            problems.add("chain " + newest.chain().number() + " cannot restore its latest moment");
        }
        return new Result(catalog, List.copyOf(problems));
    }

    private void readAll(Coverage coverage) throws IOException {
        Chain chain = coverage.chain();
        Map<Long, ByteString> beforeSnapshots = new HashMap<>();
        for (Span span : coverage.spans()) {
            if (chain.hasIntactSnapshot(span)) {
                beforeSnapshots.put(span.start().getNumber(), span.start().getPrevious());
            }
        }
        LongConsumer meter = files.progress()
                .meter("reading the segments of chain " + chain.number());
        Segment.Link last = null;
        for (long number : chain.numbers(Kind.SEGMENT)) {
            try {
                Segment segment = files.segment(new FileName(chain.number(), number, Kind.SEGMENT));
                if (last != null && last.next().number() == number) {
                    segment.requireAfter(last.sha256());
                }
                segment.requireAfter(
                        beforeSnapshots.getOrDefault(number - 1, segment.header().getPrevious()));
                last = segment.link();
                meter.accept(segment.packed().size());
            } catch (DamagedFileException damaged) {
                chain.exclude(damaged);
            }
        }
    }

    /* A command that is killed, or still runs, leaves such a snapshot. */
    private void warnOfMissingManifests(Chain chain) {
        Sets.difference(chain.numbers(Kind.SNAPSHOT), chain.numbers(Kind.MANIFEST))
                .forEach(number -> files.progress()
                        .say("warning: " + new FileName(chain.number(), number, Kind.SNAPSHOT)
                                + " has no intact manifest, so no restore uses it"));
    }

    private void tryToRestore(Chain chain, Span span) throws IOException {
        Replay replay = new Replay(chain.manifest(span.start().getNumber()), span,
                new Moment.Latest(), moments);
        try (PastState state = PastState.fetch(files, chain, replay, tempDir);
                FileChannel trial = TempFiles.nameless(tempDir)) {
            state.writeSnapshot(trial);
        }
    }
}
