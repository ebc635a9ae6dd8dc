// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BenchmarkValuesTest {
    private static final int VALUE_BYTES = 2 << 10;

    private final SplittableRandom random = new SplittableRandom(1);

    /* The shares for OBJECTS are those of the pods in the benchmarks' README. The JDK has no LZ4. */
    @ParameterizedTest
    @CsvSource({"OBJECTS, 1, 0.54", "OBJECTS, 2, 0.35", "OBJECTS, 8, 0.18", "RANDOM, 8, 1"})
    void blockCompressesToItsShare(Values values, int count, double share) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream block = new DeflaterOutputStream(compressed)) {
            for (int i = 0; i < count; i++) {
                values.next(random, VALUE_BYTES).writeTo(block);
            }
        }
        assertThat((double) compressed.size() / count / VALUE_BYTES).isCloseTo(share,
                within(share / 5));
    }

    @ParameterizedTest
    @EnumSource
    void valuesDifferAndHaveAnySize(Values values) {
        assertThat(Stream.generate(() -> values.next(random, VALUE_BYTES)).limit(1_000).distinct())
                .hasSize(1_000);
        assertThat(IntStream.of(0, 1, 130, 5_000))
                .allMatch(bytes -> values.next(random, bytes).size() == bytes);
    }

    @Test
    void keysHaveTheOrderOfTheirNumbers() {
        assertThat(IntStream.concat(IntStream.range(0, 10_000), IntStream.of(Integer.MAX_VALUE))
                .mapToObj(PodKeys::of).map(ByteString::toStringUtf8)).isSorted()
                .doesNotHaveDuplicates();
    }
}
