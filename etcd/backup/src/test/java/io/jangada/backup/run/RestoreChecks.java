// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.BackupSite.Restored;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** Restores random moments. Once a command has reported a moment as restorable, only an injected fault or its age excuses a refusal. */
final class RestoreChecks {
    /** A machine that pauses for so long can make revisions late. */
    private static final long PAUSE_MILLIS = 5_000;

    private final BackupSite site;
    private final SourceHistory history;
    private Duration keep;
    private final SplittableRandom random;
    private final List<Report> reports = new ArrayList<>();
    private final Set<Long> damagedChains = new HashSet<>();
    private final Set<Long> copyChains = new HashSet<>();
    private final List<SourceState> copyStates = new ArrayList<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    /** The clock has stepped back after the earlier reports, so it has shown their times twice. */
    private int firstExactReport;
    /** The test has deleted or archived files that the earlier reports may need. */
    private int firstKeptReport;

    /**
     * A moment that a command has reported as restorable.
     *
     * @param nanos before that moment
     * @param breakCount how often a command had begun to watch, or the clock had stepped
     */
    private record Report(BackupHeader header, SourceState state, int index, long nanos,
            long breakCount) {
        long ageMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
        }
    }

    RestoreChecks(BackupSite site, SourceHistory history, Duration keep, SplittableRandom random) {
        this.keep = keep;
        this.site = site;
        this.history = history;
        this.random = random;
    }

    void damaged(FileName file) {
        damagedChains.add(file.chain());
    }

    void clockSteppedBack() {
        firstExactReport = reports.size();
    }

    /** A writer with this explicit {@code --keep} has run. */
    void shortened(Duration shorter) {
        keep = shorter;
    }

    /** A drill's copy has had these states, and has recorded them in {@code chain}. */
    void addCopy(long chain, List<SourceState> states) throws IOException {
        copyChains.add(chain);
        copyStates.addAll(states);
        assertThat(chain).as("the copy's chain").isNotEqualTo(reports.getLast().header.getChain());
        assertThat(site.restore(new Moment.Latest(), chain).state()).isEqualTo(states.getLast());
    }

    boolean isDamaged(long chain) {
        return damagedChains.contains(chain);
    }

    /** Whether the chain of the last report must have all history since {@code revision}. */
    boolean isBackedUp(long revision) {
        return reports.stream()
                .anyMatch(report -> report.header.getChain() == reports.getLast().header.getChain()
                        && report.state.revision() <= revision && !mayBeGone(report));
    }

    /** Runs {@code loss}. The present must still restore. If a moment inside the retention is gone, verify must say so. */
    void loseOldFiles(BackupHeader present, Executable loss) throws IOException {
        List<Report> kept = reports.stream().filter(report -> !mayBeGone(report)).toList();
        assertDoesNotThrow(loss);
        firstKeptReport = reports.size();
        restore(new Moment.Latest(), present.getChain(), 0,
                _ -> isDamaged(present.getChain()));
        for (Report report : kept) {
            if (restore(new Moment.AtRevision(report.state.revision()), report.header.getChain(), 0,
                    _ -> true).isEmpty()) {
                assertThat(!site.verify().isEmpty() || isExpired(report))
                        .as("verify notices the loss of revision %d", report.state.revision())
                        .isTrue();
                outcomes.merge("losses noticed", 1, Integer::sum);
                return;
            }
        }
    }

    /** Checks all reports again. If the test has harmed no file, verify must pass. */
    void checkAll() throws IOException {
        for (Report report : reports) {
            restore(new Moment.AtRevision(report.state.revision()), report.header.getChain(), 0,
                    _ -> mayBeGone(report));
        }
        if (!hasHarmedFiles()) {
            assertThat(site.verify()).as("the problems that verify finds")
                    .isSubsetOf(chainsWithoutSnapshot());
        }
    }

    /* The source can be restored again before a new chain has its first snapshot. No command has reported that chain as restorable. */
    private List<String> chainsWithoutSnapshot() throws IOException {
        return site.files.chains().stream().map(Chain::number)
                .filter(chain -> reports.stream().noneMatch(one -> one.header.getChain() == chain)
                        && site.linesWith(": " + FileName.folder(chain)) == 0)
                .map(chain -> "chain " + chain + " cannot restore its latest moment").toList();
    }

    boolean hasHarmedFiles() {
        return !damagedChains.isEmpty() || firstKeptReport > 0;
    }

    /** Waits for the next report, and returns it. */
    BackupHeader addReport(Supplier<BackupHeader> settle, SourceState present) {
        long nanos = System.nanoTime();
        long breakCount = breakCount();
        reports.add(new Report(settle.get(), present, history.markObserved(), nanos, breakCount));
        return reports.getLast().header;
    }

    /** Checks that the last report is the latest state. */
    void checkLatest() throws IOException {
        require(new Moment.Latest(), reports.getLast());
    }

    /** Checks the last report, an earlier one, and moments between the last two. */
    void checkReported() throws IOException {
        checkReport(reports.size() - 1);
        checkReport(random.nextInt(reports.size()));
        if (reports.size() > 1) {
            checkBetween(reports.get(reports.size() - 2), reports.getLast());
        }
    }

    private long breakCount() {
        return site.linesWith("continuing chain") + site.linesWith("taking over chain")
                + site.linesWith("fault: CLOCK");
    }

    private void checkReport(int number) throws IOException {
        Report report = reports.get(number);
        if (number >= firstExactReport) {
            require(new Moment.AtTime(report.header.getTimeMillis(), false), report)
                    .ifPresent(restored -> assertThat(restored.state()).isEqualTo(report.state));
        }
        require(new Moment.AtRevision(report.state.revision()), report);
        require(new Moment.Latest(), report);
    }

    private void checkBetween(Report from, Report to) throws IOException {
        for (int i = 0; i < 3 && from.header.getChain() == to.header.getChain()
                && from.header.getNumber() < to.header.getNumber(); i++) {
            require(new Moment.AtRevision(
                    random.nextLong(from.state.revision(), to.state.revision() + 1)), from);
            require(new Moment.AtTime(
                    random.nextLong(from.header.getTimeMillis(), to.header.getTimeMillis() + 1),
                    false), from);
        }
    }

    /* The moment is in the chain of the report, and not before it. */
    private Optional<Restored> require(Moment moment, Report since) throws IOException {
        long chain = since.header.getChain();
        Optional<Restored> named = restore(moment, chain,
                damagedChains.contains(chain) ? 0 : since.index,
                refusal -> isExcused(refusal, since));
        // The newest chain may still lack its snapshot.
        Optional<Restored> unnamed = restore(moment, 0, 0,
                refusal -> named.isEmpty() || isExcused(refusal, since)
                        || (refusal.contains("Choose a chain") && mayBeAmbiguous(moment))
                        || (moment instanceof Moment.Latest
                                && site.linesWith("beginning chain " + (chain + 1)) > 0));
        if (moment instanceof Moment.Latest && since.equals(reports.getLast())
                && !isDamaged(chain)) {
            unnamed.ifPresent(latest -> assertThat(latest.state()).as("the latest state")
                    .isEqualTo(since.state));
        }
        return named;
    }

    /* Chains of one history can overlap, but they have only one latest state. */
    private boolean mayBeAmbiguous(Moment moment) {
        return site.linesWith("beginning chain") > 1
                && (!(moment instanceof Moment.Latest) || hasHarmedFiles()
                        || Stream
                                .of("RESTORE", "RESTART", "DRILL", "CLONE", "ROLLBACK",
                                        "SPLIT_BRAIN")
                                .anyMatch(harm -> site.linesWith("fault: " + harm) > 0));
    }

    private boolean isExcused(String refusal, Report since) {
        if (refusal.contains("was not receiving changes")) {
            return breakCount() > since.breakCount || since.ageMillis() > PAUSE_MILLIS
                    || site.linesWith("fault: SECOND_COMMAND") > 0;
        }
        return mayBeGone(since);
    }

    private boolean mayBeGone(Report report) {
        return isDamaged(report.header.getChain()) || reports.indexOf(report) < firstKeptReport
                || isExpired(report);
    }

    /* The recorded time of a snapshot is that of an earlier round, so the real age has some slack. */
    private boolean isExpired(Report report) {
        return report.ageMillis() > keep.toMillis() / 2
                && site.clock.highestMillis() - report.header.getTimeMillis() > keep.toMillis();
    }

    /** Restores a moment that no command may have reported. */
    Optional<Restored> tryAny(long presentRevision) throws IOException {
        Moment moment = switch (random.nextInt(3)) {
            case 0 -> new Moment.AtRevision(Math.max(1, presentRevision + 1 - random.nextInt(30)));
            case 1 -> new Moment.AtTime(site.clock.millis() - random.nextInt(1_000), false);
            default -> new Moment.Latest();
        };
        List<Chain> chains = site.files.chains();
        return restore(moment,
                chains.isEmpty() || random.nextBoolean()
                        ? 0
                        : chains.get(random.nextInt(chains.size())).number(),
                0, _ -> true).filter(restored -> history.has(restored.state()));
    }

    private Optional<Restored> restore(Moment moment, long chain, int indexMin,
            Predicate<String> isExcused) throws IOException {
        try {
            Restored restored = site.restore(moment, chain);
            if (!history.has(restored.state())
                    && copyStates.stream().anyMatch(restored.state()::hasKeysOf)) {
                assertThat(copyChains.contains(chain) || (chain == 0 && isExcused.test("")))
                        .as("%s of chain %d may be a drill's copy", moment, chain).isTrue();
            } else {
                assertDoesNotThrow(() -> history.check(restored, moment, indexMin),
                        moment + " of chain " + chain);
            }
            outcomes.merge("restored", 1, Integer::sum);
            return Optional.of(restored);
        } catch (CommandFailure refused) {
            assertThat(refused.text()).as("%s of chain %d: %s", moment, chain, refused.details())
                    .containsAnyOf("does not cover", "is ambiguous", "has no chain",
                            "has no backup")
                    .matches(isExcused, "excused by a fault");
            outcomes.merge("refused", 1, Integer::sum);
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return outcomes.toString();
    }
}
