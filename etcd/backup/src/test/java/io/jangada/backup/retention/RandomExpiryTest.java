// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import static io.jangada.backup.retention.ModelDestination.HOUR_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.retention.ModelDestination.ModelChain;
import io.jangada.backup.retention.ModelDestination.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Production and its clones write and prune one destination. Unlike the code under test, the model knows which chains are whose. */
@Tag("thorough")
class RandomExpiryTest {
    private static final int PRODUCTION_HOURS = 12;

    @Test
    void productionKeepsItsPeriodAndItsLastStateAndNothingCountsAsLost() {
        for (long seed = 0; seed < 100; seed++) {
            assertDoesNotThrow(new Story(new SplittableRandom(seed))::run, "seed " + seed);
        }
    }

    private static final class Story {
        private final SplittableRandom random;
        private final ModelDestination dest = new ModelDestination();
        private final List<ModelChain> production = new ArrayList<>(
                List.of(dest.begin(PRODUCTION_HOURS)));
        /** Each intact snapshot that production has taken. */
        private final List<BackupHeader> taken = new ArrayList<>();
        private @Nullable ModelChain clone;

        Story(SplittableRandom random) {
            this.random = random;
        }

        void run() throws IOException {
            for (int step = 0; step < 25; step++) {
                switch (step == 0 ? 0 : random.nextInt(6)) {
                    case 0, 1 -> runProduction(random.nextInt(1, 8));
                    case 2 -> {
                        production
                                .add(dest.beginAfter(production.getLast(), pick(Source.values())));
                        runProduction(1);
                    }
                    case 3 ->
                        runClone(dest.beginAfter(production.get(random.nextInt(production.size())),
                                pick(Source.STOPPED, Source.RESTORED)));
                    default -> {
                        if (clone != null) {
                            runClone(random.nextBoolean()
                                    ? clone
                                    : dest.beginAfter(clone, pick(Source.values())));
                        }
                    }
                }
                production.retainAll(dest.chains);
            }
            dest.damaged.clear();
            // A clone's files age only once production has recorded for as long as the clone.
            long behindMillis = recordedMillis() - production.getLast().end.getRecordedMillis();
            production.getLast().run((int) (behindMillis / HOUR_MILLIS) + PRODUCTION_HOURS + 2);
            assertThat(dest.chains).as(dest::toString)
                    .filteredOn(chain -> !chain.equals(production.getLast()))
                    .allMatch(chain -> chain.snapshots.size() <= 1);
        }

        private void runProduction(int hours) throws IOException {
            for (int hour = 0; hour < hours; hour++) {
                step(production.getLast(), taken);
            }
        }

        private void runClone(ModelChain chain) throws IOException {
            clone = chain;
            chain.keep(1);
            for (int hours = random.nextInt(1, 20); hours > 0; hours--) {
                step(chain, new ArrayList<>());
            }
        }

        private void step(ModelChain chain, List<BackupHeader> intact) throws IOException {
            dest.nowMillis += HOUR_MILLIS * (random.nextInt(20) == 0 ? 100 : 1);
            chain.write();
            chain.snapshot();
            (random.nextInt(5) == 0 ? dest.damaged : intact).add(chain.snapshots.getLast());
            // The clock may be wrong, and a crash may leave some of the cuts undone.
            chain.plan(dest.nowMillis
                    + (random.nextInt(4) == 0 ? random.nextInt(-50, 50) * HOUR_MILLIS : 0))
                    .entrySet().stream().limit(random.nextInt(6))
                    .forEach(cut -> dest.delete(cut.getKey(), cut.getValue()));
            check();
        }

        private void check() {
            long recordedMillis = recordedMillis();
            Set<BackupHeader> present = dest.chains.stream()
                    .flatMap(chain -> chain.snapshots.stream())
                    .collect(Collectors.toSet());
            assertThat(taken).as(dest::toString)
                    .filteredOn(one -> recordedMillis - one.getRecordedMillis() <= PRODUCTION_HOURS
                            * HOUR_MILLIS)
                    .allMatch(present::contains);
            assertThat(dest.chains).as(dest::toString).contains(production.getLast());
            assertThat(taken.reversed().stream().limit(1)
                    .filter(one -> one.getChain() == production.getLast().number()))
                    .allMatch(present::contains);
            assertThat(dest.losses()).as(dest::toString).isEmpty();
        }

        private long recordedMillis() {
            return dest.chains.stream().mapToLong(chain -> chain.end.getRecordedMillis()).max()
                    .orElseThrow();
        }

        private Source pick(Source... sources) {
            return sources[random.nextInt(sources.length)];
        }
    }
}
