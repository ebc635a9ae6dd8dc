// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.GroupStart;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.Quarantine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupSettingsTest {
    private static final Map<Long, List<String>> ONE = Map.of(1L, List.of("http://a:2380"));
    private static final Map<Long, List<String>> TWINS = Map.of(1L, List.of("http://a:2380"), 2L,
            List.of("https://a:2380"));

    @Test
    void memberRestartsAfterItsAddressWasAddedAgain() throws Exception {
        assertThat(start(ONE, ONE)).isEqualTo(GroupStart.NEW);
        assertThat(start(TWINS, ONE)).isEqualTo(GroupStart.JOIN);
    }

    @Test
    void foundersNeedTheirOwnAddresses() {
        assertThatThrownBy(() -> start(TWINS, TWINS)).hasMessageContaining("the same address");
    }

    private static GroupStart start(Map<Long, List<String>> now, Map<Long, List<String>> initial)
            throws Exception {
        return GroupSettings.of(ServerConfig.builder("m1", Path.of("m1")).build(), now, initial,
                Quarantine.Step.NONE).build().start();
    }
}
