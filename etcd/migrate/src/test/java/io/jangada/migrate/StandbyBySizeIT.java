// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby of a cluster with {@code --auto-compaction-mode=size}. Both have a quota that holds only a few revisions. */
@Tag("thorough")
@Tag("moves")
class StandbyBySizeIT {
    private static final int QUOTA_BYTES = 200_000;
    private static final String VALUE = "x".repeat(10_000);

    @Test
    void standbyReplaysEachRevisionAlthoughTheSourceHasCompactedFarBeyondIt(@TempDir Path folder)
            throws IOException {
        try (OneMember source = start(folder);
                OneMember standby = start(folder);
                MoveCommand follower = new MoveCommand("follow", source, standby, folder)) {
            TwoClusters.caughtUp(follower.start());

            TwoClusters.whileHeld(follower, () -> write(source));
            write(source);

            TwoClusters.caughtUp(follower);
            assertThat(standby.keys().getKvsList()).isEqualTo(source.keys().getKvsList());
            assertThat(standby.side().compactRevision()).isBetween(2L,
                    source.side().compactRevision());
            assertThat(follower.toString()).doesNotContain("snapshot", "space exceeded");
        }
    }

    private static void write(OneMember source) {
        for (int i = 0; i < 10 * QUOTA_BYTES / VALUE.length(); i++) {
            source.put("k" + i % 3, VALUE);
        }
    }

    private static OneMember start(Path folder) throws IOException {
        OneMember member = OneMember.jangada(folder);
        member.stop();
        member.start("--auto-compaction-mode=size", "--quota-backend-bytes=" + QUOTA_BYTES);
        return member;
    }
}
