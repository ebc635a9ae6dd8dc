// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.raftnode.internal.GroupCondition;
import io.jangada.server.config.CorruptionConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members become lazy under writes, and a reader ends that. */
@Tag("thorough")
final class LazyClusterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @Test
    void aReaderEndsTheLazinessOfItsMember(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            GroupCondition read = GroupCondition
                    .of(members.server(1).member().orElseThrow().node()::addObserver);
            while (!read.isLazy()) {
                members.put(0, KEY, KEY);
            }

            assertThat(members.get(1, KEY)).isEqualTo(KEY);

            assertThat(read.isLazy()).isFalse();
        }
    }
}
