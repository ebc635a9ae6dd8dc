// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An {@link ErringOperator} moves between etcd and Jangada, or between two Jangada clusters, and then follows the printed advice.
 * {@code -Djangada.runs} sets the number of seeds. A seed does not fix the timing, so a failure prints all steps.
 */
@Tag("thorough")
@Tag("moves")
class RandomMistakesIT {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("jangada.runs", 4))
                .map(i -> Long.getLong("jangada.seed", 1) + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noCommandDestroysTheOnlyCopyAndTheAdviceLeadsOut(long seed,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        System.out.println("seed " + seed + ", logs in " + folder);
        var random = new SplittableRandom(seed);
        try (OneMember first = seed % 4 == 0 ? OneMember.jangada(folder) : OneMember.etcd(folder);
                OneMember second = OneMember.jangada(folder);
                var operator = new ErringOperator(List.of(first, second), random, folder)) {
            try {
                operator.err();
                recover(operator, random.nextBoolean() ? first : second);
                System.out.println(operator.toString().lines().map(String::strip)
                        .filter(line -> line.startsWith("state: "))
                        .map(line -> line.substring("state: ".length(), line.indexOf('.')))
                        .distinct().collect(Collectors.joining(", ", "states: ", "")));
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError("seed " + seed + ": " + failed + "\n" + operator, failed);
            }
        }
    }

    private static void recover(ErringOperator operator, OneMember source) {
        AcknowledgedWrites writes = operator.writes;
        writes.assertEachHasACopy();
        List<OneMember> usable = operator.both.stream()
                .filter(one -> !ErringOperator.isFilling(one)).toList();
        if (usable.size() == 1 && operator.hasDestroyedOrOpenedBoth()) {
            writes.isLeftWith(usable.getFirst());
        }
        Optional<OneMember> whole = usable.stream().filter(writes::areAllAt)
                .max(Comparator.comparingInt(one -> writes.at(one).size()));
        assertThat(whole.isPresent() || operator.hasDestroyedOrOpenedBoth())
                .as("one cluster has all writes").isTrue();
        if (whole.isEmpty()) {
            writes.isLeftWith(usable.getFirst());
        }

        OneMember inUse = new AdviceReader(operator, source, whole.orElse(usable.getFirst())).run();

        assertThat(operator.accepts(inUse)).as("%s accepts writes", inUse).isTrue();
        assertThat(writes.areAllAt(inUse)).as("%s has all writes", inUse).isTrue();
        assertThat(operator.hasDestroyedOrOpenedBoth() || !operator.accepts(operator.other(inUse)))
                .as("the other cluster is closed").isTrue();
    }
}
