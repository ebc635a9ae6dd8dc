// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GrowthTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final long USUAL = 1_000_000;

    @ParameterizedTest
    @EnumSource
    void steadyLeakNamesItsMemberAndResource(Resource resource) {
        assertThat(failures(resource, minute -> USUAL + 5000 * minute))
                .containsExactly("m1: " + resource.label()
                        + " grew from at most 1150000 to a median of 1265000");
    }

    @Test
    void leakShowsBelowASawtooth() {
        assertThat(failures(Resource.THREADS, minute -> 30 + minute % 7 + minute / 2)).hasSize(1);
    }

    @Test
    void warmUpSawtoothAndSpikeAreNoGrowth() {
        assertThat(failures(Resource.RESIDENT_KIB, minute -> USUAL * Math.min(minute, 30)))
                .isEmpty();
        assertThat(failures(Resource.DISK_KIB, minute -> USUAL * (minute % 21))).isEmpty();
        assertThat(failures(Resource.DIRECT_KIB, minute -> minute == 60 ? 9 * USUAL : USUAL))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"30, 32, 0", "30, 33, 1", "200, 210, 0", "200, 211, 1"})
    void toleranceIsAStepOrFivePercent(long early, long late, int failureCount) {
        assertThat(failures(Resource.THREADS, minute -> minute <= 30 ? early : late))
                .hasSize(failureCount);
    }

    @Test
    void tooFewSamplesProveNothing() {
        assertThat(Growth.failures(List.of(), HOUR)).containsExactly("the soak has no samples");
        assertThat(Growth.failures(samples("m1", Resource.THREADS, _ -> 30).limit(47).toList(),
                HOUR))
                .singleElement().asString().contains("too short", "last quarter 2");
    }

    /* A second member stays level, and must not hide the first one's growth. */
    private static List<String> failures(Resource resource, LongUnaryOperator amountByMinute) {
        return Growth.failures(Stream.concat(samples("m1", resource, amountByMinute),
                samples("m2", resource, _ -> 9 * USUAL)).toList(), HOUR);
    }

    private static Stream<Growth.Sample> samples(String member, Resource resource,
            LongUnaryOperator amountByMinute) {
        return LongStream.rangeClosed(1, 60)
                .mapToObj(minute -> new Growth.Sample(Duration.ofMinutes(minute), member,
                        Stream.of(Resource.values())
                                .collect(Collectors.toMap(each -> each,
                                        each -> each == resource
                                                ? amountByMinute.applyAsLong(minute)
                                                : USUAL))));
    }
}
