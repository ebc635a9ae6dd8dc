// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.apply.Fences;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateTest {
    @Test
    void manualHasTheTable() throws IOException {
        String rows = Stream.of(State.values())
                .map(state -> "| " + state.words() + " | " + state.meaning + " |")
                .collect(Collectors.joining("\n"));

        assertThat(Files.readString(Path.of("../../docs/server/moving.md"))).contains(rows);
    }

    @ParameterizedTest
    @CsvSource({
        "READY, FOLLOW, SWITCH, OPEN_SOURCE, REFUSE",
        "FOLLOWING, FOLLOW, SWITCH, OPEN_SOURCE, REFUSE",
        "CLOSED, FOLLOW, SWITCH, OPEN_SOURCE, REFUSE",
        "DECIDED, WAIT, FINISH, REFUSE, FINISH",
        "SWITCHED, NOTHING, NOTHING, REFUSE, NOTHING",
        "REOPENED, REFUSE, FINISH, REFUSE, REFUSE",
        "SWITCHED_THE_OTHER_WAY, FOLLOW, SWITCH, NOTHING, REFUSE",
        "FOLLOWING_THE_OTHER_WAY, REFUSE, REFUSE, REFUSE, REFUSE",
        "CLOSED_THE_OTHER_WAY, REFUSE, REFUSE, REFUSE, REFUSE",
        "DIVERGED, REFUSE, FINISH_IF_FORCED, REFUSE, REFUSE",
        "UNPROVEN, REFUSE, FINISH_IF_FORCED, OPEN_SOURCE, REFUSE",
        "OUTDATED, REFUSE, FINISH_IF_FORCED, OPEN_SOURCE, REFUSE",
        "OWN_USERS, REFUSE, REFUSE, OPEN_SOURCE, REFUSE",
        "UNRELATED, REFUSE, FINISH_IF_FORCED, REFUSE, REFUSE",
        "TIED_ELSEWHERE, REFUSE, REFUSE, REFUSE, REFUSE",
        "SOURCE_SILENT, WAIT, WAIT, WAIT, OPEN_TARGET",
        "TARGET_SILENT, WAIT, WAIT, WAIT, WAIT"})
    void commandsActByTheState(State state, Action follow, Action plainSwitch, Action abort,
            Action withoutSource) {
        assertThat(List.of(state.ofFollow, state.ofSwitch, state.ofAbort, state.withoutSource))
                .containsExactly(follow, plainSwitch, abort, withoutSource);
    }

    @Test
    void noCommandWritesKeysOverThoseOfAnOpenJangadaOrOpensASecondCluster() {
        for (Standing source : standings(1, 2)) {
            for (Standing target : standings(2, 1)) {
                State state = State.of(source, target);
                if (target.isJangada() && target.isOpen() && target.revision() > 1) {
                    assertThat(state.ofFollow).as("%s to %s", source, target)
                            .isNotEqualTo(Action.FOLLOW);
                    assertThat(state.ofAbort).as("%s to %s", source, target)
                            .isNotEqualTo(Action.OPEN_SOURCE);
                }
                if (source.isOpen()) {
                    assertThat(state.withoutSource).as("%s to %s", source, target)
                            .isEqualTo(Action.REFUSE);
                }
                if (source.follows()) {
                    assertThat(state.ofFollow).as("%s to %s", source, target)
                            .isNotEqualTo(Action.FOLLOW);
                }
            }
        }
    }

    private static List<Standing> standings(long id, long other) {
        return Lists.cartesianProduct(Collections.nCopies(6, List.of(false, true))).stream()
                .map(flags -> {
                    boolean isJangada = flags.getFirst();
                    return new Standing(id, isJangada,
                            flags.get(1) ? List.of(Fences.of(other, 2)) : List.of(),
                            StandbyRecord.newBuilder().setSource(flags.get(2) ? other : 0)
                                    .setAttempt(isJangada && flags.get(3) ? 3 : 0)
                                    .setHasCopiedUsers(flags.get(4)).build(),
                            flags.getLast() ? 9 : 1);
                }).toList();
    }
}
