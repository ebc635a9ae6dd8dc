// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SequencesTest {
    @Test
    void listHasTwoEnds() {
        List<Integer> list = new ArrayList<>(List.of(7, 0, 8, 0));

        assertThat(Sequences.removeLast(list)).isZero();

        assertThat(Sequences.lastOf(list)).isEqualTo(8);
        assertThat(Sequences.backwards(list)).containsExactly(8, 0, 7);
    }

    @Test
    void setRotates() {
        Set<String> set = new LinkedHashSet<>(List.of("a", "b", "c"));

        Sequences.addLast(set, "a");

        assertThat(Sequences.removeFirst(set)).isEqualTo("b");
        assertThat(set).containsExactly("c", "a");
    }

    @Test
    void mapRotates() {
        Map<String, Integer> map = new LinkedHashMap<>();
        map.put("a", 1);
        map.put("b", 2);

        Sequences.putLast(map, "a", 3);

        assertThat(Sequences.removeFirstEntry(map)).isEqualTo(Map.entry("b", 2));
        assertThat(map).containsExactly(Map.entry("a", 3));
    }
}
