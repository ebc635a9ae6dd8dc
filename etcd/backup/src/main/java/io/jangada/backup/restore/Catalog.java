// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Span;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.output.TerminalText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The chains of a destination. It finds the one that has a moment, or refuses with the choices. */
public final class Catalog {
    private static final int PROBLEMS_SHOWN_MAX = 5;
    /** The time between the segments of an idle cluster, with a margin. */
    private static final Duration IDLE_PAUSE_MAX = Duration.ofMinutes(3);

    private final ChainFiles files;
    private final Moments moments;
    private final List<Chain> chains;

    private Catalog(ChainFiles files, Moments moments, List<Chain> chains) {
        this.files = files;
        this.moments = moments;
        this.chains = chains;
    }

    /**
     * Lists the destination.
     *
     * @param only the number of the one chain to use, or its {@linkplain FileName#shortNumber short form}; 0 for all
     * @throws CommandFailure if there is no such chain, or none at all
     */
    public static Catalog of(ChainFiles files, Moments moments, long only) throws IOException {
        if (only > 0) {
            Chain named = files.chain(only, 0);
            if (!named.files().isEmpty()) {
                return new Catalog(files, moments, List.of(named));
            }
        }
        List<Chain> all = files.chains();
        if (all.isEmpty()) {
            throw CommandFailure.error(files.destination()
                    + " has no backup: check the location. A backup keeps its files in subdirectories such as "
                    + FileName.folder(1));
        }
        if (only != 0) {
            List<Chain> named = all.stream()
                    .filter(chain -> FileName.shortNumber(chain.number()) == only).toList();
            if (named.size() == 1) {
                return new Catalog(files, moments, named);
            }
            throw CommandFailure.error(files.destination()
                    + (named.isEmpty()
                            ? " has no chain number "
                            : " has several chains whose numbers end in ")
                    + only + "; the available backup chains are "
                    + all.stream().map(Chain::number).toList());
        }
        return new Catalog(files, moments, all);
    }

    /** The coverage of each chain, the oldest first, without the files that have turned out to be damaged. */
    public List<Coverage> coverages() throws IOException {
        return coverages(chains);
    }

    private static List<Coverage> coverages(List<Chain> chains) throws IOException {
        Chain.loadEnds(chains);
        List<Coverage> coverages = new ArrayList<>();
        for (Chain chain : chains) {
            coverages.add(Coverage.of(chain));
        }
        return coverages;
    }

    /**
     * Fetches the state at {@code moment}. If a file is damaged, this tries the other snapshots of the same chain.
     *
     * @throws CommandFailure if the moment is ambiguous or not covered
     */
    public PastState fetch(Moment moment, Path tempDir) throws IOException {
        List<Chain> heads = chains.size() == 1 ? chains : ChainChoice.among(chains).heads();
        if (heads.size() > 1) {
            throw ambiguous(moment, moment instanceof Moment.Latest ? heads : chains);
        }
        return fetch(chainOf(moment), moment, tempDir);
    }

    /** Fetches the state at {@code moment} from the {@link #chainOf} that moment, for a caller that has checked the chain's history. */
    public PastState fetch(Chain chain, Moment moment, Path tempDir) throws IOException {
        for (boolean isRetry = false;; isRetry = true) {
            Optional<Span> span = Coverage.findSpan(chain, moment);
            if (span.isEmpty()) {
                throw notCovered(moment);
            }
            try {
                if (isRetry) {
                    // If all snapshots are archived, each try would first download its segments in vain.
                    files.requireReadable(FileName.of(span.get().start(), FileName.Kind.SNAPSHOT));
                }
                return PastState.fetch(files, chain,
                        new Replay(chain.manifest(span.get().start().getNumber()), span.get(),
                                moment, moments),
                        tempDir);
            } catch (DamagedFileException damaged) {
                files.progress().say("warning: " + damaged.getMessage());
                chain.exclude(damaged);
            }
        }
    }

    /** The only chain that has {@code moment}. DEST may also hold other histories. */
    public Chain chainOf(Moment moment) throws IOException {
        if (chains.size() == 1) {
            if (Coverage.findSpan(chains.getFirst(), moment).isEmpty()) {
                throw notCovered(moment);
            }
            return chains.getFirst();
        }
        List<Chain> found = ChainChoice.among(chains).having(moment);
        if (found.isEmpty()) {
            throw notCovered(moment);
        }
        if (found.size() > 1) {
            throw ambiguous(moment, found);
        }
        return found.getFirst();
    }

    private CommandFailure ambiguous(Moment moment, List<Chain> candidates) throws IOException {
        return CommandFailure.error(moments.text(moment)
                + " is ambiguous, because the backup's chains may hold different histories. Choose a chain with"
                + " --chain, or delete the unwanted ones with \"backup forget\":",
                Stream.concat(choices(coverages(candidates)).stream(),
                        ChainChoice.among(chains).doubts().stream()).toList());
    }

    /** The chains that may have the latest state. If there are several, a restore needs {@code --chain}. */
    public List<Coverage> latest() throws IOException {
        return coverages(ChainChoice.among(chains).heads());
    }

    /** The numbers of the chains that keep their last state until the operator deletes them. */
    public Set<Long> kept() throws IOException {
        return ChainChoice.among(chains).kept(moments.clock().millis());
    }

    /** Prints a warning if a restore needs {@code --chain}. */
    public void warnIfAmbiguous() throws IOException {
        List<String> doubts = ChainChoice.among(chains).doubts();
        if (!doubts.isEmpty()) {
            files.progress().say(
                    "warning: the chains in this backup may hold different histories. To restore, you"
                            + " must pass --chain, or delete the unwanted chains with \"backup forget\". Reason: "
                            + String.join("; ", doubts));
        }
    }

    private CommandFailure notCovered(Moment moment) throws IOException {
        List<Coverage> all = coverages();
        return CommandFailure.error("the backup does not cover " + moments.text(moment)
                + (moment instanceof Moment.AtTime time
                        && all.stream().anyMatch(one -> endsShortlyBefore(one, time))
                                ? ". If the cluster is idle, the last two minutes may not be recorded yet. If"
                                        + " \"backup run\" is still running, wait two minutes and retry."
                                        + " For the last recorded state, use --at latest:"
                                : ". Use --at and --chain to choose from these ranges:"),
                choices(all));
    }

    private static boolean endsShortlyBefore(Coverage coverage, Moment.AtTime time) {
        return coverage.spanOf(new Moment.Latest())
                .map(span -> time.millis() - span.end().getTimeMillis())
                .filter(millis -> millis > 0 && millis <= IDLE_PAUSE_MAX.toMillis()).isPresent();
    }

    private List<String> choices(List<Coverage> coverages) {
        return coverages.stream().flatMap(one -> describe(one).stream()).toList();
    }

    /** The chain in words, as lines that are safe for a terminal. */
    public List<String> describe(Coverage coverage) {
        List<String> lines = new ArrayList<>();
        lines.add("chain " + coverage.chain().number() + " of cluster "
                + GoText.id(coverage.cluster()));
        lines.add("  began:    " + coverage.reason());
        Span.joined(coverage.spans())
                .forEach(span -> lines.add("  restores: " + moments.text(span)));
        if (coverage.spans().isEmpty()) {
            lines.add("  restores: nothing, because it has no complete snapshot");
        }
        List<String> problems = coverage.chain().problems();
        problems.stream().limit(PROBLEMS_SHOWN_MAX)
                .forEach(problem -> lines.add("  problem:  " + problem));
        if (problems.size() > PROBLEMS_SHOWN_MAX) {
            lines.add("  problem:  and " + (problems.size() - PROBLEMS_SHOWN_MAX) + " more");
        }
        return lines.stream().map(TerminalText::line).toList();
    }
}
