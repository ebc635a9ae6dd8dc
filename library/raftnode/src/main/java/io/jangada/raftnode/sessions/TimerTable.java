// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The time and the timers of a group. They are the same on every member after the same entries: only {@link SessionCommand.Elapsed} advances
 * the time, and only {@link SessionCommand.Fire} fires a timer. Until the state first uses either, the table stores nothing, and the leader
 * logs no time. Belongs to the apply loop.
 *
 * <p>The table is stored as rows, beside the {@link SessionRows} or one after the other in a snapshot. All numbers have 64 bits.
 *
 * <pre>
 * key                  value
 * 'T', 0               the time in milliseconds, the number of the last new timer
 * 'T', timer's number  the deadline in milliseconds, the key in UTF-16
 * </pre>
 *
 * UTF-8 would change a key that has half of a surrogate pair, so a restored member would no longer find that timer.
 */
public final class TimerTable {
    /** The leader has at most this many {@link SessionCommand.Fire} entries in flight. */
    static final int DUE_COUNT_MAX = 1_024;

    private static final byte TAG = 'T';
    private static final int KEY_BYTES = 1 + Long.BYTES;
    private static final long CLOCK_NUMBER = 0;
    private static final Duration DELAY_MAX = ChronoUnit.MILLENNIA.getDuration();

    /**
     * What the leader needs to know to log the time. Immutable.
     *
     * @param remainingMillis the time that must pass until the next timer is due; {@link Long#MAX_VALUE} without timers
     * @param dueCount the number of timers that may fire now, up to {@link #DUE_COUNT_MAX}
     */
    public record Outlook(long nowMillis, long remainingMillis, int dueCount) {}

    /** A timer is due once the time is above its deadline: the time of its command was rounded down. */
    private record Timer(long deadlineMillis, long number,
            String key) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer that) {
            int byDeadline = Long.compare(deadlineMillis, that.deadlineMillis);
            return byDeadline != 0 ? byDeadline : Long.compare(number, that.number);
        }

        Bytes row() {
            ByteBuffer value = ByteBuffer.allocate(Long.BYTES + key.length() * Character.BYTES);
            value.putLong(deadlineMillis).asCharBuffer().put(key);
            return Bytes.wrap(value.array());
        }
    }

    /** The table at one moment, which any thread may write into a snapshot. */
    public static final class Copy {
        private final Bytes clock;
        private final List<Timer> timers;

        private Copy(Bytes clock, List<Timer> timers) {
            this.clock = clock;
            this.timers = timers;
        }

        /** Writes the number of rows, and then each row's number, the size of its value, and the value. */
        public void writeTo(OutputStream snapshot) throws IOException {
            var out = new DataOutputStream(new BufferedOutputStream(snapshot));
            out.writeInt(1 + timers.size());
            write(out, CLOCK_NUMBER, clock);
            for (Timer timer : timers) {
                write(out, timer.number(), timer.row());
            }
            out.flush();
        }

        private static void write(DataOutputStream out, long number, Bytes value)
                throws IOException {
            out.writeLong(number);
            out.writeInt(value.size());
            out.write(value.toByteArray());
        }
    }

    private final Map<String, Timer> byKey = new HashMap<>();
    private final TreeSet<Timer> byDeadline = new TreeSet<>();
    private final Runnable started;
    private boolean isStarted;
    private long nowMillis;
    private long lastNumber;
    /** Null unless a state machine stores the table and is applying a batch. */
    private @Nullable ChangedRows changes;

    /** @param started runs when an entry starts the clock */
    public TimerTable(Runnable started) {
        this.started = started;
    }

    /** Records the changes of the rows in {@code target} from now on; null ends the recording. */
    public void recordIn(@Nullable ChangedRows target) {
        changes = target;
    }

    public boolean isStarted() {
        return isStarted;
    }

    void start() {
        if (!isStarted) {
            isStarted = true;
            recordClock();
            started.run();
        }
    }

    Duration time() {
        return Duration.ofMillis(nowMillis);
    }

    public void advance(long millis) {
        start();
        nowMillis += millis;
        recordClock();
    }

    void schedule(String key, Duration delay) {
        start();
        Timer old = byKey.get(key);
        if (old == null) {
            lastNumber++;
            recordClock();
        } else {
            byDeadline.remove(old);
        }
        Timer timer = new Timer(nowMillis + wholeMillis(delay),
                old == null ? lastNumber : old.number(), old == null ? key : old.key());
        add(timer);
        if (changes != null) {
            changes.put(rowKey(timer.number()), timer.row());
        }
    }

    private static long wholeMillis(Duration delay) {
        if (delay.compareTo(DELAY_MAX) >= 0) {
            return DELAY_MAX.toMillis();
        }
        return delay.isNegative() ? 0 : delay.plusNanos(999_999).toMillis();
    }

    private void add(Timer timer) {
        byKey.put(timer.key(), timer);
        byDeadline.add(timer);
    }

    void cancel(String key) {
        Timer timer = byKey.remove(key);
        if (timer != null) {
            byDeadline.remove(timer);
            if (changes != null) {
                changes.delete(rowKey(timer.number()));
            }
        }
    }

    /** Removes the first timer and returns its key; empty if it is not due. */
    public Optional<String> takeDue() {
        if (byDeadline.isEmpty() || !isDue(byDeadline.first())) {
            return Optional.empty();
        }
        String key = byDeadline.first().key();
        cancel(key);
        return Optional.of(key);
    }

    private boolean isDue(Timer timer) {
        return nowMillis > timer.deadlineMillis();
    }

    Outlook outlook() {
        int dueCount = 0;
        for (Timer timer : byDeadline) {
            if (!isDue(timer) || ++dueCount == DUE_COUNT_MAX) {
                break;
            }
        }
        return new Outlook(nowMillis, byDeadline.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, byDeadline.first().deadlineMillis() + 1 - nowMillis), dueCount);
    }

    private void recordClock() {
        if (changes != null) {
            changes.put(rowKey(CLOCK_NUMBER), clockRow());
        }
    }

    private Bytes clockRow() {
        return SessionRows.numbers(nowMillis, lastNumber);
    }

    private static Bytes rowKey(long number) {
        return Bytes.wrap(ByteBuffer.allocate(KEY_BYTES).put(TAG).putLong(number).array());
    }

    /** A copy for a snapshot. It shares the timers, which are immutable. */
    public Copy copy() {
        return new Copy(clockRow(), List.copyOf(byDeadline));
    }

    /** Returns to the state before the first entry. */
    public void clear() {
        byKey.clear();
        byDeadline.clear();
        isStarted = false;
        nowMillis = 0;
        lastNumber = 0;
    }

    /** Adds a stored row, and returns false if it is no row of this table. */
    public boolean maybeLoad(Bytes key, Bytes value) {
        return key.size() == KEY_BYTES && key.at(0) == TAG && maybeLoad(key.longAt(1), value);
    }

    private boolean maybeLoad(long number, Bytes value) {
        if (number == CLOCK_NUMBER && value.size() == 2 * Long.BYTES) {
            isStarted = true;
            nowMillis = value.longAt(0);
            lastNumber = value.longAt(Long.BYTES);
            return true;
        }
        if (number <= 0 || value.size() < Long.BYTES || value.size() % Character.BYTES != 0) {
            return false;
        }
        add(new Timer(value.longAt(0), number,
                value.slice(Long.BYTES, value.size()).asByteBuffer().asCharBuffer().toString()));
        return true;
    }

    /** Adds the rows that {@link Copy#writeTo} has written. Reads no byte beyond them. */
    public void readFrom(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            long number = in.readLong();
            int size = in.readInt();
            Bytes value = Bytes.wrap(in.readNBytes(Math.max(0, size)));
            if (value.size() != size || !maybeLoad(number, value)) {
                throw new IOException(
                        "corrupt snapshot: cannot read the record of timer " + number);
            }
        }
    }
}
