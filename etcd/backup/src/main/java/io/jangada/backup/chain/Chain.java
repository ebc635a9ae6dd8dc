// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupManifest;
import io.jangada.backup.chain.FileName.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The files of one chain, as they were listed once. It remembers the damage that it meets, and then does without those files. */
public final class Chain {
    private final ChainFiles store;
    private final long number;
    private final Map<FileName, Long> sizes;
    /** All listed segments, also the damaged ones. */
    private final NavigableSet<Long> segments;
    private final Map<FileName, DamagedFileException> damage = new LinkedHashMap<>();
    private final Map<Long, Segment.Link> links = new HashMap<>();
    /** The manifests that have been read, without their leases. */
    private final Map<Long, BackupManifest> manifests = new HashMap<>();

    Chain(ChainFiles store, long number, Map<FileName, Long> sizes) {
        this.store = store;
        this.number = number;
        this.sizes = sizes;
        segments = numbers(Kind.SEGMENT);
    }

    /** A chain with the same knowledge, for another thread. */
    Chain copy() {
        Chain copy = new Chain(store, number, sizes);
        copy.learnFrom(this);
        return copy;
    }

    void learnFrom(Chain other) {
        links.putAll(other.links);
        damage.putAll(other.damage);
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

    /** The files with lower numbers than {@code cut}. The oldest come first, because the locks of a bucket expire in this order. */
    public List<FileName> filesBefore(long cut) {
        return sizes.keySet().stream().filter(file -> file.number() < cut)
                .sorted(Comparator.comparingLong(FileName::number).thenComparing(FileName::kind))
                .toList();
    }

    /** The size of all listed files. */
    public long bytes() {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The lowest number of any listed file. */
    public long firstNumber() {
        return sizes.keySet().stream().mapToLong(FileName::number).min().orElse(1);
    }

    /** The highest number of any listed file. */
    public long lastNumber() {
        return sizes.keySet().stream().mapToLong(FileName::number).max().orElse(0);
    }

    /** Does without the damaged file from now on. */
    public void exclude(DamagedFileException damaged) {
        damage.putIfAbsent(damaged.file(), damaged);
    }

    /** Reads the segments with these numbers, in this order. */
    public SegmentReader read(Collection<Long> numbers) {
        return new SegmentReader(new ReadAhead<>(numbers.stream().map(this::segment).toList(),
                file -> sizes.getOrDefault(file, 0L), store::read));
    }

    private FileName segment(long segment) {
        return new FileName(number, segment, Kind.SEGMENT);
    }

    /** The first segment that is intact. */
    public Optional<Segment.Link> first() throws IOException {
        return firstIntact(segments);
    }

    /** The last segment that is intact. */
    public Optional<Segment.Link> last() throws IOException {
        return firstIntact(segments.descendingSet());
    }

    private Optional<Segment.Link> firstIntact(NavigableSet<Long> candidates) throws IOException {
        for (long candidate : candidates) {
            Optional<Segment.Link> link = link(candidate);
            if (link.isPresent()) {
                return link;
            }
            if (damageOf(segment(candidate)).filter(DamagedFileException::isUnreadable)
                    .isPresent()) {
                return firstReadable(List.copyOf(candidates.tailSet(candidate, false)));
            }
        }
        return Optional.empty();
    }

    /* A store archives thousands of files in a row, so this is a binary search. If both ends are unreadable, it gives up. */
    private Optional<Segment.Link> firstReadable(List<Long> candidates) throws IOException {
        Optional<Segment.Link> found = candidates.isEmpty()
                ? Optional.empty()
                : link(candidates.getLast());
        List<Long> rest = candidates;
        while (found.isPresent() && !rest.isEmpty()) {
            int middle = rest.size() / 2;
            Optional<Segment.Link> link = link(rest.get(middle));
            found = link.isPresent() ? link : found;
            rest = link.isPresent()
                    ? rest.subList(0, middle)
                    : rest.subList(middle + 1, rest.size());
        }
        return found;
    }

    private Optional<Segment.Link> link(long segment) throws IOException {
        load(List.of(this), _ -> Stream.of(segment(segment)));
        return damage.containsKey(segment(segment))
                ? Optional.empty()
                : Optional.ofNullable(links.get(segment));
    }

    /** Reads in parallel the files that {@link #first}, {@link #last} and {@link #newestSpan} usually need. */
    public static void loadEnds(List<Chain> chains) throws IOException {
        load(chains, chain -> Stream.concat(
                Stream.of(chain.segments, chain.segments.descendingSet())
                        .flatMap(order -> order.stream().limit(1)).map(chain::segment),
                chain.numbers(Kind.MANIFEST).descendingSet().stream().limit(1)
                        .map(chain::manifestAfter)));
    }

    /* Afterwards, each chain knows the headers of the wanted files, or their damage. */
    private static void load(List<Chain> chains, Function<Chain, Stream<FileName>> wanted)
            throws IOException {
        record Item(Chain chain, FileName file) {}
        List<Item> items = chains.stream().flatMap(chain -> wanted.apply(chain).distinct()
                .filter(file -> !chain.isLoaded(file)).map(file -> new Item(chain, file))).toList();
        try (var downloads = new ReadAhead<Item, ByteString>(items,
                item -> item.chain().sizes.getOrDefault(item.file(), 0L),
                item -> item.chain().store.read(item.file()))) {
            for (Item item : items) {
                try {
                    item.chain().remember(item.file(), downloads.next());
                } catch (DamagedFileException damaged) {
                    item.chain().exclude(damaged);
                }
            }
        }
    }

    private boolean isLoaded(FileName file) {
        return damage.containsKey(file)
                || (file.kind() == Kind.SEGMENT ? links : manifests).containsKey(file.number());
    }

    private void remember(FileName file, ByteString packed) throws IOException {
        if (file.kind() == Kind.SEGMENT) {
            links.put(file.number(), Segment.unpack(file, packed).link());
        } else {
            manifests.put(file.number(), withSnapshot(ChainFiles.manifest(file, packed)).toBuilder()
                    .clearLeases().build());
        }
    }

    /** The span of each snapshot, the oldest first. This reads the manifests, and the segment at the end of each span. */
    public List<Span> spans() throws IOException {
        return spans(List.copyOf(numbers(Kind.MANIFEST)));
    }

    private List<Span> spans(List<Long> starts) throws IOException {
        load(List.of(this), _ -> starts.stream().map(this::manifestAfter));
        List<Span> spans = new ArrayList<>();
        long reach = 0;
        for (long first : starts) {
            reach = Math.max(reach, first);
            while (segments.contains(reach + 1) && !damage.containsKey(segment(reach + 1))) {
                reach++;
            }
            BackupManifest manifest = manifests.get(first);
            if (manifest != null
                    && !damage.containsKey(new FileName(number, first, Kind.SNAPSHOT))) {
                spans.add(Span.of(manifest,
                        firstIntact(segments.subSet(first, false, reach, true).descendingSet())
                                .map(Segment.Link::header).orElse(manifest.getHeader())));
            }
        }
        return spans;
    }

    /** The span of the newest listed manifest, if it is usable. This reads no older file. */
    public Optional<Span> newestSpan() throws IOException {
        return spans(sizes.keySet().stream().filter(file -> file.kind() == Kind.MANIFEST)
                .max(Comparator.comparingLong(FileName::number))
                .filter(file -> !damage.containsKey(file))
                .map(FileName::number).stream().toList()).stream().findFirst();
    }

    /** The manifest that follows this segment, if its snapshot is there. */
    public BackupManifest manifest(long segment) throws IOException {
        return withSnapshot(store.manifest(manifestAfter(segment)));
    }

    private FileName manifestAfter(long segment) {
        return new FileName(number, segment, Kind.MANIFEST);
    }

    private BackupManifest withSnapshot(BackupManifest manifest) throws DamagedFileException {
        FileName snapshot = FileName.of(manifest.getHeader(), Kind.SNAPSHOT);
        Long bytes = sizes.get(snapshot);
        if (bytes == null) {
            throw new DamagedFileException(snapshot, "is missing");
        }
        if (bytes != manifest.getPackedBytes()) {
            throw new DamagedFileException(snapshot,
                    "has " + bytes + " bytes, but should have " + manifest.getPackedBytes());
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

    /** The damage of {@code file}, if it has been met. */
    public Optional<DamagedFileException> damageOf(FileName file) {
        return Optional.ofNullable(damage.get(file));
    }

    /** Why the destination denies reading the last segment, if it does. An archived segment does not count. */
    public Optional<DamagedFileException> denialOfEnd() throws IOException {
        return hasIntactEnd()
                ? Optional.empty()
                : damageOf(segment(lastNumber()))
                        .filter(one -> one.isUnreadable() && !one.isArchived());
    }

    /** Whether the newest segment is present and intact. */
    public boolean hasIntactEnd() throws IOException {
        return last().filter(end -> end.header().getNumber() == lastNumber()).isPresent();
    }

    /** Whether no intact segment shows the chain's source. A chain that this user may not read can be intact. */
    public boolean isOrphan() throws IOException {
        return last().isEmpty() && denialOfEnd().isEmpty();
    }

    /** The missing segments and the {@link #damage}, in words. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        long expected = firstNumber();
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
