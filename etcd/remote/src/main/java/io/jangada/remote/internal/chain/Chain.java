// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.chain;

import io.jangada.api.internal.BackupManifest;
import io.jangada.remote.internal.chain.FileName.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The files of one chain, as they were listed once. It remembers the damage that it meets, and then does without those files. */
public final class Chain {
    private final ChainFiles store;
    private final long number;
    private final Map<FileName, Long> sizes;
    private final NavigableSet<Long> segments;
    private final Map<FileName, DamagedFileException> damage = new LinkedHashMap<>();
    private final Map<Long, Segment.Link> links = new HashMap<>();

    Chain(ChainFiles store, long number, Map<FileName, Long> sizes) {
        this.store = store;
        this.number = number;
        this.sizes = sizes;
        segments = numbers(Kind.SEGMENT);
    }

    public long number() {
        return number;
    }

    /** The listed files with their sizes, also the damaged ones. */
    public Map<FileName, Long> files() {
        return Collections.unmodifiableMap(sizes);
    }

    /** The numbers of the files of one kind that are not known to be damaged. */
    public NavigableSet<Long> numbers(Kind kind) {
        return sizes.keySet().stream()
                .filter(file -> file.kind() == kind && !damage.containsKey(file))
                .map(FileName::number).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The highest number of any listed file. */
    public long lastNumber() {
        return sizes.keySet().stream().mapToLong(FileName::number).max().orElse(0);
    }

    /** Does without the damaged file from now on. */
    public void exclude(DamagedFileException damaged) {
        damage.putIfAbsent(damaged.file(), damaged);
        if (damaged.file().kind() == Kind.SEGMENT) {
            segments.remove(damaged.file().number());
        }
    }

    /** The first segment that is intact. */
    public Optional<Segment.Link> first() throws IOException {
        return firstIntact(segments);
    }

    /** The last segment that is intact. */
    public Optional<Segment.Link> last() throws IOException {
        return firstIntact(segments.descendingSet());
    }

    /* The argument is a view of the segments, so it loses each damaged one. */
    private Optional<Segment.Link> firstIntact(NavigableSet<Long> view) throws IOException {
        while (!view.isEmpty() && !links.containsKey(view.first())) {
            try {
                links.put(view.first(),
                        store.segment(new FileName(number, view.first(), Kind.SEGMENT)).link());
            } catch (DamagedFileException damaged) {
                exclude(damaged);
            }
        }
        return view.isEmpty() ? Optional.empty() : Optional.ofNullable(links.get(view.first()));
    }

    /** The span of each snapshot, the oldest first. This reads the manifests, and the segment at the end of each span. */
    public List<Span> spans() throws IOException {
        List<Span> spans = new ArrayList<>();
        long reach = 0;
        for (long first : numbers(Kind.MANIFEST)) {
            reach = Math.max(reach, first);
            while (segments.contains(reach + 1)) {
                reach++;
            }
            try {
                BackupManifest manifest = manifest(first);
                spans.add(Span.of(manifest,
                        firstIntact(segments.subSet(first, false, reach, true).descendingSet())
                                .map(Segment.Link::header).orElse(manifest.getHeader())));
            } catch (DamagedFileException damaged) {
                exclude(damaged);
            }
        }
        return spans;
    }

    /** The manifest that follows this segment, if its snapshot is there. */
    public BackupManifest manifest(long segment) throws IOException {
        BackupManifest manifest = store.manifest(new FileName(number, segment, Kind.MANIFEST));
        FileName snapshot = new FileName(number, segment, Kind.SNAPSHOT);
        Long bytes = sizes.get(snapshot);
        if (bytes == null) {
            throw new DamagedFileException(snapshot, "is missing");
        }
        if (bytes != manifest.getPackedBytes()) {
            throw new DamagedFileException(snapshot,
                    "has " + bytes + " bytes, not " + manifest.getPackedBytes());
        }
        if (damage.containsKey(snapshot)) {
            throw damage.get(snapshot);
        }
        return manifest;
    }

    /** Reads the whole snapshot of {@code span}, and returns whether it is intact. */
    public boolean hasIntactSnapshot(Span span) throws IOException {
        try {
            store.unpackSnapshot(manifest(span.start().getNumber()),
                    OutputStream.nullOutputStream());
            return true;
        } catch (DamagedFileException damaged) {
            exclude(damaged);
            return false;
        }
    }

    /** The damage that has been met so far. */
    public List<DamagedFileException> damage() {
        return List.copyOf(damage.values());
    }

    /** The missing segments and the {@link #damage}, in words. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        long expected = sizes.keySet().stream().mapToLong(FileName::number).min().orElse(1);
        for (long present : LongStream.concat(LongStream.of(lastNumber() + 1),
                sizes.keySet().stream().filter(file -> file.kind() == Kind.SEGMENT)
                        .mapToLong(FileName::number))
                .sorted().toArray()) {
            if (present > expected) {
                problems.add(new FileName(number, expected, Kind.SEGMENT) + (present == expected + 1
                        ? " is missing"
                        : " and the next " + (present - expected - 1) + " are missing"));
            }
            expected = present + 1;
        }
        damage.values().forEach(damaged -> problems.add(String.valueOf(damaged.getMessage())));
        return problems;
    }
}
