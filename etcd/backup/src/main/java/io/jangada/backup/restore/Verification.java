// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.backup.chain.Span;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Loss;
import io.jangada.backup.retention.Promises;
import io.jangada.toolclient.reader.TempFiles;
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
        Promises promises = promises();
        List<BackupStart> starts = promises.starts();
        List<String> problems = new ArrayList<>();
        promises.unexpiredLosses().stream().filter(loss -> only == 0 || loss.chain() == only)
                .map(Loss::text).forEach(problems::add);
        for (Coverage coverage : catalog.coverages()) {
            damage.getOrDefault(coverage.chain().number(), List.of()).stream()
                    .filter(one -> !one.isMissing()).forEach(coverage.chain()::exclude);
            problems.addAll(problems(coverage.chain(), starts));
            warnOfMissingManifests(coverage.chain());
        }
        catalog.warnIfAmbiguous();
        for (Coverage newest : catalog.latest()) {
            Optional<Span> span = newest.spanOf(new Moment.Latest());
            if (span.isPresent()) {
                tryToRestore(newest.chain(), span.get());
            } else {
                problems.add(
                        "chain " + newest.chain().number() + " cannot restore its latest moment");
            }
        }
        return new Result(catalog, List.copyOf(problems));
    }

    /* A listing during retention can combine an old record with new deletions. So only a second listing shows a loss. */
    private Promises promises() throws IOException {
        Promises first = new Promises(Inventory.read(files.chains()), files.forgotten());
        return first.unexpiredLosses().isEmpty()
                ? first
                : new Promises(Inventory.read(files.chains()), files.forgotten());
    }

    /* The files before the recorded start have expired, or the operator has accepted their loss. */
    private List<String> problems(Chain chain, List<BackupStart> starts) throws IOException {
        long first = starts.stream().filter(start -> start.getChain() == chain.number())
                .mapToLong(BackupStart::getSnapshot).min().orElse(0);
        List<String> all = chain.problems();
        if (all.isEmpty() || first == 0) {
            return all;
        }
        Chain kept = files.chain(chain.number(), first);
        chain.damage().stream().filter(one -> one.file().number() >= first).forEach(kept::exclude);
        List<String> problems = kept.files().isEmpty() ? all : kept.problems();
        all.stream().filter(one -> !problems.contains(one)).forEach(
                one -> files.progress()
                        .say("warning: found a problem in backup files that are older than the retained history: "
                                + one));
        return problems;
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
        List<Long> numbers = List.copyOf(chain.numbers(Kind.SEGMENT));
        try (SegmentReader reader = chain.read(numbers)) {
            for (long number : numbers) {
                try {
                    Segment segment = reader.next();
                    if (last != null && last.next().number() == number) {
                        segment.requireAfter(last.sha256());
                    }
                    segment.requireAfter(
                            beforeSnapshots.getOrDefault(number - 1,
                                    segment.header().getPrevious()));
                    last = segment.link();
                    meter.accept(segment.packed().size());
                } catch (DamagedFileException damaged) {
                    chain.exclude(damaged);
                }
            }
        }
    }

    /* A command that is killed, or still runs, leaves such a snapshot. */
    private void warnOfMissingManifests(Chain chain) {
        Sets.difference(chain.numbers(Kind.SNAPSHOT), chain.numbers(Kind.MANIFEST))
                .forEach(number -> files.progress()
                        .say("warning: " + new FileName(chain.number(), number, Kind.SNAPSHOT)
                                + " has no intact manifest file, so restores ignore this snapshot; \"backup run\""
                                + " may still be writing it, or may have been killed"));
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
