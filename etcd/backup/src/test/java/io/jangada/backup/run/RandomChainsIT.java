// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets one DEST collect many chains: the source returns to any of its earlier disks, again and again. A new command starts after each step.
 * Even seeds use etcd. Each put has a new key, so a state is the past of another if that one has all its keys.
 */
class RandomChainsIT extends BackupScenario {
    private static final int STEPS = 14;
    private static final Duration FIRST_KEEP = Duration.ofDays(30);
    /** One in so many commands raises the retention period. The others get no {@code --keep}. */
    private static final int RAISE_STEPS = 4;

    private enum Step {
        WRITE, GAP, RESTART, DISK_ROLLBACK, VM_ROLLBACK, DRILL, CLONE
    }

    private record Machine(ModelledSource.Disk disk, int run) {}

    private final List<Machine> saved = new ArrayList<>();
    /** The last state in each of production's chains. */
    private final SortedMap<Long, SourceState> ends = new TreeMap<>();
    private SplittableRandom random = new SplittableRandom(0);
    private Duration keep = FIRST_KEEP;
    private int keyCount;
    private int runCount = 1;
    private long chain;
    private boolean hasOneHistory = true;
    /** A VM that returns to an earlier run continues that run's chain, with its period. */
    private boolean mayHaveOldPeriod;
    /** The manual admits that a compaction can hide a rollback. */
    private boolean mayHideRollback;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.jangada.backup.run.RandomBackupsIT#seeds")
    void noChainHidesAnotherHistory(long seed) throws IOException {
        random = new SplittableRandom(seed);
        use(seed % 2 == 0);
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            for (int i = 0; i < STEPS; i++) {
                Step step = i == 0 ? Step.GAP : Step.values()[random.nextInt(Step.values().length)];
                site.note(step + " at revision " + source.state().revision());
                take(step, route);
                if (i % RAISE_STEPS == 0) {
                    keep = keep.plusDays(1);
                    site.schedule(BackupSite.NEVER, keep);
                } else {
                    site.omitKeep();
                }
                BackupHeader end = backUp(route);
                assertThat(end.getRetention().getKeepMillis())
                        .isBetween((mayHaveOldPeriod ? FIRST_KEEP : keep).toMillis(),
                                keep.toMillis());
                check(step, end.getChain());
                saveSometimes(route);
            }
            for (var end : ends.entrySet()) {
                assertThat(site.restore(new Moment.Latest(), end.getKey()).state())
                        .as("chain %d", end.getKey()).isEqualTo(end.getValue());
            }
            pruneAndVerify(route);
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError("seed " + seed + ": " + failed + "\n" + site, failed);
        }
    }

    private void take(Step step, Route route) throws IOException {
        switch (step) {
            case WRITE -> put(random.nextInt(1, 6));
            case GAP -> {
                put(3);
                source.compact(source.state().revision());
            }
            case RESTART -> {
                source.restart();
                route.showRun(++runCount);
            }
            case DISK_ROLLBACK -> {
                rollBack();
                route.showRun(++runCount);
            }
            case VM_ROLLBACK -> {
                route.showRun(rollBack().run());
                mayHaveOldPeriod = true;
            }
            case DRILL -> drill();
            case CLONE -> cloneAtTheSameAddress(route);
        }
    }

    private Machine rollBack() throws IOException {
        int index = random.nextInt(saved.size());
        site.note("  to copy " + index);
        source.startOn(saved.get(index).disk());
        put(random.nextBoolean() ? 0 : random.nextInt(12));
        hasOneHistory = false;
        mayHideRollback |= ends.values().stream()
                .anyMatch(end -> !isPast(end) && end.revision() < source.compactRevision());
        return saved.get(index);
    }

    private void drill() throws IOException {
        try (OneMember copy = member.copy(random.nextBoolean() ? 0 : 1_000)) {
            site.schedule(BackupSite.NEVER, Duration.ofHours(1));
            site.start(copy);
            assertThat(site.settle(copy).getChain()).as("the drill's chain").isNotIn(ends.keySet());
            site.stopAll();
        }
        hasOneHistory = false;
    }

    /* The clone's command finds a stopped chain with its own identity, and prunes with a short period. */
    private void cloneAtTheSameAddress(Route route) throws IOException {
        Machine production = new Machine(source.copyDisk(), route.run());
        route.showRun(++runCount);
        put(1);
        site.schedule(Duration.ofMillis(200), Duration.ofMillis(400));
        site.start(List.of(route.endpoint()), Fault.NONE);
        long own = site.settle(member).getChain();
        assertThat(own).as("the clone's chain").isNotIn(ends.keySet());
        site.await("pruning",
                () -> site.linesWith("deleted the old files of chain " + own + ":") > 0);
        site.stopAll();
        source.startOn(production.disk());
        route.showRun(production.run());
        hasOneHistory = false;
    }

    private void check(Step step, long next) throws IOException {
        // Once a rollback has led back to an older chain, the source may also fit a newer one.
        if (Set.of(Step.WRITE, Step.DRILL, Step.CLONE).contains(step)
                && chain == ends.lastKey()) {
            assertThat(next).as("the chain after a harmless step").isEqualTo(chain);
        }
        assertThat(isPast(ends.getOrDefault(next, source.state())))
                .as("chain %d is the source's past", next).isTrue();
        chain = next;
        ends.put(chain, source.state());
        Optional<SourceState> latest = latestWithoutChoice();
        if (hasOneHistory || latest.isPresent()) {
            assertThat(latest).contains(source.state());
        }
        if (latest.isPresent() && !mayHideRollback) {
            assertThat(ends.values()).as("the chains that a restore ignores")
                    .allMatch(this::isPast);
        }
    }

    /* The route hides the restart that the copy needs. */
    private void saveSometimes(Route route) throws IOException {
        if (saved.isEmpty() || random.nextBoolean()) {
            site.note("  copy " + saved.size() + " has run " + route.run());
            saved.add(new Machine(source.copyDisk(), route.run()));
        }
    }

    private Optional<SourceState> latestWithoutChoice() throws IOException {
        try {
            return Optional.of(site.latest());
        } catch (CommandFailure refused) {
            assertThat(refused.text() + refused.details()).contains("--chain");
            return Optional.empty();
        }
    }

    private boolean isPast(SourceState earlier) {
        return source.state().keys().keySet().containsAll(earlier.keys().keySet());
    }

    private void put(int count) {
        for (int i = 0; i < count; i++) {
            source.put("k" + keyCount++);
        }
    }
}
