// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The machine crashes at every operation of a scripted run, with every pattern of lost sectors. */
@Tag("slow")
class WalCrashTest {
    private static final int ROUNDS = 30;

    /** The script, until the machine crashes. */
    private static final class Run extends WalScript {
        Run(MemoryDisk disk) {
            super(disk);
        }

        void go(long seed) {
            try {
                run(seed, ROUNDS);
            } catch (IOException crash) {
                assertThat(disk().isCrashed()).as("%s", crash).isTrue();
            }
        }
    }

    private static List<Tear> tears(long seed) {
        List<Tear> tears = new ArrayList<>(List.of(Tear.LOSE_ALL, Tear.KEEP_ALL, Tear.KEEP_EVEN,
                Tear.KEEP_ODD, Tear.KEEP_FIRST, Tear.LOSE_FIRST));
        for (int i = 0; i < 4; i++) {
            tears.add(Tear.random(new SplittableRandom(seed * 31 + i)));
        }
        return tears;
    }

    private static long operations(long seed) {
        MemoryDisk disk = new MemoryDisk();
        new Run(disk).go(seed);
        return disk.operations();
    }

    @Test
    void whatWasForcedSurvivesACrashAndNothingIsInvented() throws IOException {
        crash(1, 1, 10);
    }

    @Tag("thorough")
    @Test
    void whatWasForcedSurvivesACrashAtEveryOperationAndNothingIsInvented() throws IOException {
        crash(1, 3, 1);
    }

    /** At every {@code step}th operation. */
    private static void crash(long firstSeed, long lastSeed, int step) throws IOException {
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            long operations = operations(seed);
            assertThat(operations).isGreaterThan(80);
            for (long at = 1; at <= operations; at += step) {
                int pattern = 0;
                for (Tear tear : tears(seed + at)) {
                    Run run = new Run(new MemoryDisk());
                    run.disk().crashAt(at);
                    run.go(seed);
                    run.disk().crash();
                    run.disk().restart(tear);
                    checkRecovered(run, "seed " + seed + " operation " + at + " tear " + pattern++);
                    checkGoesOn(run, seed + 100);
                }
            }
        }
    }

    @Test
    void aSecondCrashDuringRecoveryLosesNothingEither() throws IOException {
        long seed = 7;
        long operations = operations(seed);
        for (long at = 1; at <= operations; at++) {
            for (long second = 1; second <= 6; second++) {
                Run run = new Run(new MemoryDisk());
                run.disk().crashAt(at);
                run.go(seed);
                run.disk().restart(Tear.random(new SplittableRandom(at)));
                run.disk().crashAt(run.disk().operations() + second);
                try {
                    WalFixture.open(run.disk()).wal().close();
                } catch (IOException crash) {
                    assertThat(run.disk().isCrashed()).as("%s", crash).isTrue();
                }
                run.disk().restart(Tear.random(new SplittableRandom(second)));
                checkRecovered(run, "seed " + seed + " operation " + at + " then " + second);
            }
        }
    }

    private static void checkRecovered(Run run, String when) throws IOException {
        WalRecovery recovery = WalFixture.open(run.disk());
        recovery.wal().close();
        run.checkRecovered(recovery.groups(), when);
    }

    private static void checkGoesOn(Run run, long seed) throws IOException {
        run.go(seed);
        assertThat(run.disk().isCrashed()).isFalse();
        WalRecovery recovery = WalFixture.open(run.disk());
        assertThat(recovery.groups()).isEqualTo(run.forced());
        assertThat(recovery.cutBytes()).isZero();
        recovery.wal().close();
    }

    /**
     * A member that has two changes of membership in its log, but not the news that the first one is committed, would vote by the
     * members before both. What waits before them fills a batch up to any point; what comes with them may need several.
     */
    @Test
    void noEntryComesWithoutTheCommitIndexWrittenWithIt() throws IOException {
        int batchBytes = 2048;
        WalConfig config = new WalConfig(1 << 16, 1 << 16, batchBytes);
        for (int waiting = 1500; waiting <= batchBytes; waiting += 8) {
            for (int bytes : new int[]{20, 900}) {
                int last = 0;
                for (int crash = 1; last < 5; crash++) {
                    WalRecovery.Group group = crashed(config, waiting, bytes, crash);
                    last = (int) group.lastIndex();
                    assertThat(group.hardState().commit()).as("after %s bytes, at call %s: %s",
                            waiting, crash, group.hardState()).isEqualTo(last == 1 ? 0 : last);
                }
            }
        }
    }

    private static WalRecovery.Group crashed(WalConfig config, int waiting, int bytes, int crash)
            throws IOException {
        MemoryDisk disk = new MemoryDisk();
        Wal wal = Wal.open(disk, WalFixture.DIRECTORY, config, WalFixture.IDENTITY).wal();
        wal.append(1, new HardState(1, 1, 0), WalFixture.entries(1, 1, 1, 0));
        wal.force();
        disk.crashAt(disk.operations() + crash);
        try {
            wal.append(2, HardState.EMPTY, WalFixture.entries(1, 1, 1, waiting));
            wal.append(1, new HardState(1, 1, 5), WalFixture.entries(1, 2, 5, bytes));
            wal.force();
        } catch (IOException crashed) {
            assertThat(disk.isCrashed()).as("%s", crashed).isTrue();
        }
        disk.restart(Tear.LOSE_ALL);
        WalRecovery recovery = Wal.open(disk, WalFixture.DIRECTORY, config, WalFixture.IDENTITY);
        recovery.wal().close();
        return recovery.group(1).orElseThrow();
    }

    /** The old hard state has committed entries that the reset removes: with that alone, the member could not start. */
    @Test
    void aResetComesWithTheHardStateAfterIt() throws IOException {
        WalConfig config = new WalConfig(1 << 16, 1 << 16, 2048);
        for (int waiting = 1500; waiting <= 2048; waiting += 8) {
            for (int crash = 1; crash <= 4; crash++) {
                MemoryDisk disk = new MemoryDisk();
                Wal wal = Wal.open(disk, WalFixture.DIRECTORY, config, WalFixture.IDENTITY).wal();
                wal.append(1, new HardState(1, 1, 3), WalFixture.entries(1, 1, 3, 0));
                wal.force();
                disk.crashAt(disk.operations() + crash);
                try {
                    wal.append(2, HardState.EMPTY, WalFixture.entries(1, 1, 1, waiting));
                    wal.reset(1);
                    wal.append(1, new HardState(1, 1, 0), List.of());
                    wal.force();
                } catch (IOException crashed) {
                    assertThat(disk.isCrashed()).as("%s", crashed).isTrue();
                }
                disk.restart(Tear.LOSE_ALL);
                WalRecovery found = Wal.open(disk, WalFixture.DIRECTORY, config,
                        WalFixture.IDENTITY);
                found.wal().close();
                WalRecovery.Group group = found.group(1).orElseThrow();
                assertThat(group.hardState().commit()).isEqualTo(group.lastIndex());
            }
        }
    }
}
