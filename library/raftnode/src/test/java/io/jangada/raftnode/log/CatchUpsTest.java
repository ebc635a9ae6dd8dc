// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.tracker.Inflights;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.VirtualEventLoops;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CatchUpsTest {
    private static final long PEER = 2;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final Progress progress = new Progress(1, new Inflights(8, 0), false);
    private boolean isReachable;

    private CatchUps catchUps(long catchUpEntries) {
        return new CatchUps(
                GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                        .catchUpEntries(catchUpEntries).build(),
                loops.clock(), _ -> isReachable);
    }

    private long cutMax(CatchUps catchUps, long to) {
        return catchUps.cutMax(50, to, 0, Map.of(PEER, progress));
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 5_000})
    void aCutBeforeTheSnapshotDoesNotForgetItsRecipient(long catchUpEntries) {
        CatchUps catchUps = catchUps(catchUpEntries);
        progress.becomeSnapshot(100);
        catchUps.sending(PEER, 100);

        assertThat(cutMax(catchUps, 90)).isEqualTo(90);
        assertThat(cutMax(catchUps, 900)).isEqualTo(100);
    }

    @Test
    void aTransferCountsAsProgressHoweverLongItTakes() {
        CatchUps catchUps = catchUps(5_000);
        progress.becomeSnapshot(100);
        catchUps.sending(PEER, 100);
        loops.runFor(CatchUps.PATIENCE.multipliedBy(2));
        assertThat(cutMax(catchUps, 900)).isEqualTo(100);

        progress.becomeProbe();
        loops.runFor(CatchUps.PATIENCE);

        assertThat(cutMax(catchUps, 900)).isEqualTo(900);
    }

    @Test
    void aShortLogStaysForNoOtherMember() {
        progress.maybeUpdate(60);

        assertThat(cutMax(catchUps(5_000), 900)).isEqualTo(60);
        assertThat(cutMax(catchUps(10), 900)).isEqualTo(900);
    }

    @Test
    void aMemberThatIsThereMayRestoreUntilTheDiskNeedsTheRoom() {
        CatchUps catchUps = catchUps(5_000);
        catchUps.sending(PEER, 100);
        isReachable = true;
        loops.runFor(CatchUps.PATIENCE.multipliedBy(20));

        assertThat(cutMax(catchUps, 900)).isEqualTo(100);
        assertThat(catchUps.cutMax(50, 900, 101, Map.of(PEER, progress))).isEqualTo(900);
    }
}
