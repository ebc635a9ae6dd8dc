// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.backup.BackupSite.Restored;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.restore.Moment;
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

/** Restores random moments. Once a command has reported a moment as restorable, only an injected fault or its age excuses a refusal. */
final class RestoreChecks {
    /** A machine that pauses for so long can make revisions late. */
    private static final long PAUSE_MILLIS = 5_000;

    private final BackupSite site;
    private final SourceHistory history;
    private final Duration keep;
    private final SplittableRandom random;
    private final List<Report> reports = new ArrayList<>();
    private final Set<Long> damagedChains = new HashSet<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    /** The clock has stepped back after the earlier reports, so it has shown their times twice. */
    private int firstExactReport;

    /**
     * A moment that a command has reported as restorable.
     *
     * @param nanos before that moment
     * @param breakCount how often a command had begun to watch, or the clock had stepped
     */
    private record Report(BackupHeader header, SourceState state, int index, long nanos,
            long breakCount) {}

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

    /** Waits for the next report, and checks it, an earlier one, and moments between two reports. */
    void checkReported(Supplier<BackupHeader> settle, SourceState present) throws IOException {
        long nanos = System.nanoTime();
        long breakCount = breakCount();
        reports.add(new Report(settle.get(), present, history.markObserved(), nanos, breakCount));
        checkReport(reports.size() - 1);
        checkReport(random.nextInt(reports.size()));
        if (reports.size() > 1) {
            checkBetween(reports.get(reports.size() - 2), reports.getLast());
        }
    }

    private long breakCount() {
        return site.linesWith("continuing chain") + site.linesWith("fault: CLOCK");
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
        restore(moment, 0, 0, refusal -> named.isEmpty() || isExcused(refusal, since)
                || (site.linesWith("beginning chain") > 1 && refusal.contains("Choose a chain"))
                || (moment instanceof Moment.Latest
                        && site.linesWith("beginning chain " + (chain + 1)) > 0));
        return named;
    }

    private boolean isExcused(String refusal, Report since) {
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since.nanos);
        if (refusal.contains("did not follow")) {
            return breakCount() > since.breakCount || ageMillis > PAUSE_MILLIS
                    || site.linesWith("fault: SECOND_COMMAND") > 0;
        }
        // The recorded time of a snapshot is that of an earlier round, so the real age has some slack.
        return damagedChains.contains(since.header.getChain()) || (ageMillis > keep.toMillis() / 2
                && site.clock.highestMillis() - since.header.getTimeMillis() > keep.toMillis());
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
                0, refusal -> true);
    }

    private Optional<Restored> restore(Moment moment, long chain, int indexMin,
            Predicate<String> isExcused) throws IOException {
        try {
            Restored restored = site.restore(moment, chain);
            assertDoesNotThrow(() -> history.check(restored, moment, indexMin),
                    moment + " of chain " + chain);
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
