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
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Production and a drill share a destination. Unlike the code under test, the model knows which chains are production's. */
@Tag("thorough")
class RandomExpiryTest {
    @Test
    void deletesExactlyTheExpiredHistoryAndReportsNoLoss() {
        for (long seed = 0; seed < 80; seed++) {
            assertDoesNotThrow(new Story(new SplittableRandom(seed))::run, "seed " + seed);
        }
    }

    /* This rule knows nothing of successors. Either side may begin a chain at any time, and the copy may come from any older disk. */
    @Test
    void copyDeletesNothingThatARunningProductionKeeps() {
        for (long seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            assertDoesNotThrow(() -> runBesideCopies(random), "seed " + seed);
        }
    }

    private static void runBesideCopies(SplittableRandom random) throws IOException {
        ModelDestination dest = new ModelDestination();
        List<ModelChain> production = new ArrayList<>(List.of(dest.begin(random.nextInt(1, 9))));
        production.getLast().run(1);
        ModelChain copy = dest.beginAfter(production.getLast(), Source.RESTARTED);
        List<Source> sources = List.of(Source.RUNNING, Source.RESTARTED, Source.RESTORED,
                Source.ELSEWHERE);
        for (int step = 0; step < 12; step++) {
            Source source = sources.get(random.nextInt(sources.size()));
            switch (random.nextInt(5)) {
                case 0 -> production.add(dest.beginAfter(production.getLast(), source));
                case 1 -> copy = dest.beginAfter(copy, source);
                case 2 -> copy = dest.beginAfter(production.get(random.nextInt(production.size())),
                        Source.RESTARTED);
                case 3 -> { // The copy continues production's chain, so production begins another.
                    copy = production.getLast();
                    production.add(dest.beginAfter(copy, Source.RESTORED));
                }
                default -> dest.nowMillis += HOUR_MILLIS;
            }
            ModelChain live = production.getLast();
            if (live.heartbeatHours == 0 || random.nextBoolean()) {
                live.heartbeatHours = 100;
                live.keep(1_000);
                live.run(1);
            }
            copy.keep(1);
            copy.run(3);
            assertThat(dest.chains).as(dest::toString).containsAll(production);
            assertThat(production).as(dest::toString)
                    .allMatch(chain -> chain.snapshots.size() == chain.end.getNumber());
        }
    }

    private static final class Story {
        private final SplittableRandom random;
        private final ModelDestination dest = new ModelDestination();
        private final List<ModelChain> production = new ArrayList<>(List.of(dest.begin(12)));

        Story(SplittableRandom random) {
            this.random = random;
        }

        void run() throws IOException {
            for (int hours = random.nextInt(1, 30); hours > 0; hours--) {
                stepProduction();
            }
            ModelChain drill = dest.beginAfter(production.getLast(),
                    pick(Source.RESTORED, Source.ELSEWHERE, Source.OTHER_CLUSTER));
            drill.keep(random.nextInt(1, 40));
            for (int hours = random.nextBoolean() ? 1 : 40; hours > 0; hours--) {
                write(drill);
                Map<Long, Long> cuts = drill.plan(dest.nowMillis);
                assertThat(cuts).as(dest::toString)
                        .isEqualTo(expectedCuts(List.of(drill), dest.nowMillis));
                cuts.forEach(dest::delete);
                // At the same addresses, only production's next segment tells a drill from a restore.
                if (drill.source == Source.RESTORED || random.nextInt(4) == 0) {
                    write(production.getLast());
                    stepProduction();
                }
            }
            for (int hour = 0; hour < 30; hour++) {
                stepProduction();
            }
        }

        private void stepProduction() throws IOException {
            ModelChain before = production.getLast();
            if (random.nextInt(6) == 0 && before.end.getNumber() > 0) {
                Source source = pick(Source.RUNNING, Source.RESTARTED, Source.RESTORED);
                long sinceMillis = source == Source.RUNNING ? before.end.getTimeMillis() : 0;
                long longestMillis = dest.chains.stream()
                        .filter(chain -> chain.end.getTimeMillis() >= sinceMillis)
                        .mapToLong(ModelChain::keepMillis).max().orElseThrow();
                production.add(dest.beginAfter(before, source));
                assertThat(production.getLast().keepMillis()).isBetween(before.keepMillis(),
                        longestMillis);
            }
            ModelChain own = production.getLast();
            if (random.nextInt(6) == 0) {
                own.keep(random.nextInt(2, 24));
            }
            write(own);
            long clockMillis = dest.nowMillis
                    + (random.nextInt(4) == 0 ? random.nextInt(-50, 50) * HOUR_MILLIS : 0);
            Map<Long, Long> cuts = own.plan(clockMillis);
            Map<Long, Long> expected = expectedCuts(production, clockMillis);
            allowForDrill(cuts, expected);
            assertThat(cuts).as(dest::toString).isEqualTo(expected);
            // A crash may leave some of the cuts undone.
            cuts.keySet().stream().limit(random.nextInt(5))
                    .forEach(chain -> dest.delete(chain, cuts.getOrDefault(chain, 0L)));
            production.retainAll(dest.chains);
            assertThat(dest.losses()).as(dest::toString).isEmpty();
        }

        /* Production may succeed a finished drill at its own addresses. That chain then delays the removal of its successors. */
        private void allowForDrill(Map<Long, Long> cuts, Map<Long, Long> expected) {
            for (ModelChain drill : dest.chains) {
                if (!production.contains(drill) && drill.source == Source.RESTORED) {
                    cuts.keySet().stream().filter(chain -> chain == drill.number())
                            .forEach(chain -> expected.put(chain, Expiry.ALL));
                    for (long chain : List.copyOf(expected.keySet())) {
                        if (chain >= drill.number() && expected.remove(chain, Expiry.ALL)
                                && cuts.containsKey(chain)) {
                            expected.put(chain, cuts.get(chain));
                        }
                    }
                }
            }
        }

        private void write(ModelChain chain) {
            dest.nowMillis += HOUR_MILLIS * (random.nextInt(20) == 0 ? 100 : 1);
            chain.write();
            if (random.nextBoolean()) {
                chain.snapshot();
                if (random.nextInt(4) == 0) {
                    dest.damaged.add(chain.snapshots.getLast());
                }
            }
        }

        private Map<Long, Long> expectedCuts(List<ModelChain> line, long clockMillis) {
            ModelChain own = line.getLast();
            Map<Long, Long> cuts = new TreeMap<>();
            boolean mayRemove = !dest.damaged.containsAll(own.snapshots);
            for (ModelChain chain : line) {
                long periodMillis = dest.chains.stream()
                        .filter(other -> other.number() >= chain.number() && !other.equals(own)
                                && other.end.getCluster() == own.end.getCluster()
                                && seemsLive(other, clockMillis))
                        .mapToLong(ModelChain::keepMillis).reduce(own.keepMillis(), Math::max);
                for (int i = line.indexOf(chain); i < line.size() - 1; i++) {
                    List<ModelChain> drills = laterDrills(line, i);
                    for (ModelChain drill : drills) {
                        periodMillis = Math.max(periodMillis, drill.keepMillis());
                    }
                    if (line.get(i + 1).source == Source.RESTORED || !drills.isEmpty()) {
                        boolean isSilent = ageMillis(line.get(i).end.build(), own,
                                clockMillis) > HOUR_MILLIS;
                        periodMillis = Math.max(periodMillis,
                                isSilent ? line.get(i).keepMillis() : Long.MAX_VALUE);
                    }
                }
                for (BackupHeader snapshot : chain.snapshots) {
                    if (ageMillis(snapshot, own, clockMillis) > periodMillis
                            && !dest.damaged.contains(snapshot)) {
                        cuts.put(chain.number(), snapshot.getNumber());
                    }
                }
                mayRemove = mayRemove
                        && ageMillis(chain.end.build(), own, clockMillis) > periodMillis;
                if (mayRemove) {
                    cuts.put(chain.number(), Expiry.ALL);
                }
            }
            return cuts;
        }

        /* The files do not show that such a drill is not production, and the line a copy. */
        private List<ModelChain> laterDrills(List<ModelChain> line, int at) {
            return line.get(at + 1).source == Source.RUNNING
                    ? List.of()
                    : dest.chains.stream().filter(other -> other.source != Source.OTHER_CLUSTER
                            && !line.contains(other) && other.number() > line.get(at).number())
                            .toList();
        }

        /* These writers promise no heartbeat, so only a clock that is behind takes them for live. */
        private boolean seemsLive(ModelChain chain, long clockMillis) {
            int next = production.indexOf(chain) + 1;
            boolean isReplaced = next > 0 && next < production.size()
                    && production.get(next).source == Source.RUNNING;
            return clockMillis < chain.end.getTimeMillis() && !isReplaced;
        }

        private static long ageMillis(BackupHeader moment, ModelChain own, long clockMillis) {
            return Math.min(clockMillis - moment.getTimeMillis(),
                    own.end.getRecordedMillis() - moment.getRecordedMillis());
        }

        private Source pick(Source... sources) {
            return sources[random.nextInt(sources.length)];
        }
    }
}
