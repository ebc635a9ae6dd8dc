// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerTableTest {
    private final TimerTable timers = new TimerTable(() -> {});

    private static byte[] bytes(TimerTable.Copy copy) throws IOException {
        var out = new ByteArrayOutputStream();
        copy.writeTo(out);
        return out.toByteArray();
    }

    private static TimerTable read(byte[] bytes) throws IOException {
        TimerTable restored = new TimerTable(() -> {});
        restored.readFrom(new DataInputStream(new ByteArrayInputStream(bytes)));
        return restored;
    }

    @Test
    void timerIsDueOnlyAboveItsDelayRoundedUp() {
        timers.schedule("a", Duration.ofNanos(1_000_001));

        timers.advance(2);
        assertThat(timers.outlook()).isEqualTo(new TimerTable.Outlook(2, 1, 0));
        assertThat(timers.takeDue()).isEmpty();
        timers.advance(1);

        assertThat(timers.outlook()).isEqualTo(new TimerTable.Outlook(3, 0, 1));
        assertThat(timers.takeDue()).contains("a");
        assertThat(timers.takeDue()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "half \ud83d", "whole \ud83d\ude00", "\0"})
    void anyKeySurvivesASnapshotAndTheRows(String key) throws IOException {
        ChangedRows rows = new ChangedRows();
        timers.recordIn(rows);
        timers.schedule(key, Duration.ZERO);
        timers.advance(1);
        TimerTable loaded = new TimerTable(() -> {});

        rows.putRows().forEach((row, value) -> assertThat(loaded.maybeLoad(row, value)).isTrue());

        assertThat(bytes(loaded.copy())).isEqualTo(bytes(timers.copy()));
        assertThat(loaded.takeDue()).contains(key);
        assertThat(read(bytes(timers.copy())).takeDue()).contains(key);
    }

    @Test
    void copyDoesNotFollowTheTable() throws IOException {
        timers.schedule("a", Duration.ofSeconds(1));
        TimerTable.Copy copy = timers.copy();
        byte[] before = bytes(copy);

        timers.schedule("a", Duration.ofSeconds(2));
        timers.advance(5);

        assertThat(bytes(copy)).isEqualTo(before);
    }

    /* Later releases must read these bytes. */
    @Test
    void formatStays() throws IOException {
        timers.advance(5);
        timers.schedule("a", Duration.ofMillis(2));

        assertThat(HexFormat.of().formatHex(bytes(timers.copy())))
                .isEqualTo("00000002" + "0000000000000000" + "00000010" + "0000000000000005"
                        + "0000000000000001" + "0000000000000001" + "0000000a" + "0000000000000007"
                        + "0061");
    }

    @Test
    void truncatedSnapshotIsRefused() throws IOException {
        timers.schedule("abc", Duration.ZERO);
        byte[] whole = bytes(timers.copy());

        assertThatIOException().isThrownBy(() -> read(Arrays.copyOf(whole, whole.length - 2)))
                .withMessageContaining("corrupt snapshot");
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8, 9})
    void unwrappedCommandOfAnEarlierReleaseIsNoEntryOfTheClock(int firstByte) {
        byte[] command = new byte[40];
        command[0] = (byte) firstByte;

        assertThat(SessionCommand.decode(Bytes.wrap(command))).isEmpty();
    }

    @Test
    void contextWorksOnlyDuringItsCall() {
        EntryContext context = new EntryContext(timers, new KeySignals());
        context.open(new EntryId(2, 9));
        assertThat(List.of(context.term(), context.index())).containsExactly(2L, 9L);
        assertThat(
                CompletableFuture.runAsync(() -> context.cancel("a"), Thread::startVirtualThread))
                .failsWithin(Duration.ofMinutes(1));

        context.close();

        assertThatIllegalStateException().isThrownBy(() -> context.schedule("a", Duration.ZERO));
        assertThat(timers.isStarted()).isFalse();
    }
}
