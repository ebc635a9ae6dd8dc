// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrozenListTest {
    @Test
    void copyDoesNotFollowItsSource() {
        List<String> source = new ArrayList<>(List.of("a", "b", "c"));
        List<String> whole = FrozenList.copyOf(source);
        List<String> part = FrozenList.copyOf(source, 1, 3);

        source.set(1, "x");

        assertThat(whole).isEqualTo(List.of("a", "b", "c"));
        assertThat(part).isEqualTo(List.of("b", "c")).hasSameHashCodeAs(List.of("b", "c"));
    }

    @Test
    void frozenListIsNotCopiedAgain() {
        List<Integer> frozen = FrozenList.of(3, i -> 2 * i);

        assertThat(FrozenList.copyOf(frozen)).isSameAs(frozen).containsExactly(0, 2, 4);
    }

    @Test
    void refusesChanges() {
        List<String> frozen = FrozenList.copyOf(List.of("b", "a"));

        assertThatThrownBy(() -> frozen.set(0, "x"))
                .isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(frozen::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void refusesNull() {
        assertThatThrownBy(() -> FrozenList.copyOf(Arrays.asList(new String[1])))
                .isInstanceOf(NullPointerException.class);
    }
}
