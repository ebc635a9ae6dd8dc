// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ResultTextTest {
    private record Reply(Object value) {}

    static Stream<IntFunction<Object>> results() {
        return Stream.of(n -> n, n -> Bytes.utf8("x".repeat(9_999) + n),
                n -> Collections.nCopies(9_999, n), n -> "key@" + n, n -> new byte[]{(byte) n},
                n -> new long[]{n},
                ResultTextTest::bytes, n -> ByteBuffer.allocate(4).putInt(0, n),
                n -> new Reply(bytes(n)), n -> new Reply(new byte[]{(byte) n}),
                n -> Optional.of(bytes(n)), n -> Arrays.asList(null, new Object(), bytes(n)),
                n -> Set.of(new Object(), bytes(n)), n -> Map.of("key", bytes(n)));
    }

    private static Bytes bytes(int n) {
        return Bytes.utf8(Integer.toString(n));
    }

    @ParameterizedTest
    @MethodSource("results")
    void theTextIsShortAndDependsOnlyOnTheContent(IntFunction<Object> result) {
        assertThat(ResultText.of(result.apply(1))).isEqualTo(ResultText.of(result.apply(1)))
                .isNotEqualTo(ResultText.of(result.apply(2))).hasSizeLessThan(100);
    }

    @Test
    void aResultMayContainItself() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(new Reply(cycle));

        assertThat(ResultText.of(cycle)).isEqualTo("[Reply[...]]");
    }

    @Test
    void theWorkForADenseGraphIsLimited() {
        Object[][] graph = new Object[20][20];
        Arrays.stream(graph).forEach(node -> Arrays.setAll(node, i -> graph[i]));

        assertThat(ResultText.of(graph)).isEqualTo("more than 100000 parts");
    }
}
