// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The facts about all chains of a destination. Immutable.
 *
 * @param chains the oldest first
 * @param unreadable the reason for each listed chain whose end cannot be read
 */
public record Inventory(List<ChainFacts> chains, Map<Long, String> unreadable) {
    public Inventory {
        chains = chains.stream().sorted(Comparator.comparingLong(ChainFacts::number)).toList();
        unreadable = Map.copyOf(unreadable);
    }

    /** Knows only the last segments. */
    public static Inventory ofEnds(List<BackupHeader> ends) {
        return new Inventory(ends.stream().map(ChainFacts::of).toList(), Map.of());
    }

    /** Reads the manifests and the last segment of each chain. A chain without segments counts as missing. Blocks. */
    public static Inventory read(List<Chain> listed) throws IOException {
        List<ChainFacts> chains = new ArrayList<>();
        Map<Long, String> unreadable = new HashMap<>();
        for (Chain chain : listed) {
            Optional<Segment.Link> last = chain.last();
            // An unreadable end may have a longer period, and newer history.
            if (last.isPresent() && chain.damage().stream().noneMatch(one -> one.isUnreadable()
                    && one.file().number() > last.get().header().getNumber())) {
                chains.add(new ChainFacts(last.get().header(), chain.firstNumber(),
                        snapshots(chain), complete(chain)));
            } else if (chain.files().keySet().stream()
                    .anyMatch(file -> file.kind() == Kind.SEGMENT)) {
                unreadable.put(chain.number(), chain.problems().getLast());
            }
        }
        return new Inventory(chains, unreadable);
    }

    private static List<BackupHeader> snapshots(Chain chain) throws IOException {
        List<BackupHeader> snapshots = new ArrayList<>();
        for (long number : chain.numbers(Kind.MANIFEST)) {
            try {
                snapshots.add(chain.manifest(number).getHeader());
            } catch (DamagedFileException damaged) {
                chain.exclude(damaged);
            }
        }
        return snapshots;
    }

    private static Set<Long> complete(Chain chain) {
        Set<Long> complete = new HashSet<>();
        long number = chain.lastNumber();
        do {
            if (isListed(chain, number, Kind.MANIFEST) && isListed(chain, number, Kind.SNAPSHOT)) {
                complete.add(number);
            }
        } while (isListed(chain, number--, Kind.SEGMENT));
        return complete;
    }

    private static boolean isListed(Chain chain, long number, Kind kind) {
        return chain.files().containsKey(new FileName(chain.number(), number, kind));
    }

    /** Empty if the chain is missing or unreadable. */
    public Optional<ChainFacts> chain(long number) {
        return chains.stream().filter(chain -> chain.number() == number).findFirst();
    }

    /** The same, with a chain that has no file yet. */
    public Inventory with(ChainFacts beginning) {
        return new Inventory(Stream.concat(chains.stream(), Stream.of(beginning)).toList(),
                unreadable);
    }

    /** The links among the readable chains. */
    public Lineage lineage() {
        return new Lineage(
                chains.stream().collect(
                        Collectors.toMap(ChainFacts::number, chain -> chain.end().getNumber())),
                chains.stream().collect(Collectors.toMap(ChainFacts::number, ChainFacts::end)));
    }
}
