// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The usage and the waiting claims of one lane. It applies the capacity, the shares and the two reserves that {@link Scheduler}
 * explains. {@linkplain Claim#isStreamed Streamed} claims and all others wait in separate lines, which are served alternately.
 * The scheduler's lock guards the queue.
 */
final class LaneQueue {
    /** A client's share is the capacity divided by this. */
    private static final int CLIENT_PARTS = 2;
    private static final int CONNECTION_PARTS = 8;
    private static final int PLAIN_PARTS = 4;
    private static final int SCARCE_PARTS = 4;
    /** With its reserve, the lane of small responses holds this many times its capacity. */
    static final int RESERVE_FACTOR = 3;

    final Lane lane;
    final long capacity;
    final long limit;
    private final Line plainLine = new Line();
    private final Line streamedLine = new Line();
    private boolean isStreamedNext;
    private int waitingCount;
    private long used;
    private long streamed;
    private long waitedNanos;
    long refusals;

    LaneQueue(Lane lane, Capacities capacities) {
        this.lane = lane;
        this.capacity = capacities.of(lane);
        this.limit = capacities.limit(lane);
    }

    void count(Call call, long amount) {
        int index = lane.index();
        used += amount;
        call.used[index] += amount;
        call.connection.used[index] += amount;
        call.connection.client.used[index] += amount;
    }

    void count(Claim claim, long amount) {
        count(claim.call, amount);
        if (claim.isStreamed) {
            streamed += amount;
            claim.call.connection.streamed[lane.index()] += amount;
            claim.call.connection.client.streamed[lane.index()] += amount;
        }
    }

    /** Whether a new claim gets its turn at once. It overtakes nobody who could have a turn: the scheduler leaves no such claim waiting. */
    boolean admits(Claim claim) {
        Client.Connection connection = claim.call.connection;
        Line line = line(claim.isStreamed);
        return (!isFull(line) && isBelowShare(connection.client, line)
                && isBelowShare(connection, line))
                || mayUseReserve(connection);
    }

    private Line line(boolean isStreamed) {
        return isStreamed ? streamedLine : plainLine;
    }

    /* Frozen connections may have used up the share of their client, whose other connections must still get small responses. */
    private boolean mayUseReserve(Client.Connection connection) {
        return lane == Lane.SMALL_RESPONSES
                && connection.used[lane.index()] <= Lane.SMALL_BYTES_MAX / 8
                && used < RESERVE_FACTOR * capacity;
    }

    private boolean isFull(Line line) {
        return !isBelow(1, used, streamed, line);
    }

    private boolean isBelowShare(Client client, Line line) {
        return !lane.isMemory() || isBelow(CLIENT_PARTS, client.used[lane.index()],
                client.streamed[lane.index()], line);
    }

    private boolean isBelowShare(Client.Connection connection, Line line) {
        return !lane.isMemory()
                || isBelow(CONNECTION_PARTS, connection.used[lane.index()],
                        connection.streamed[lane.index()], line);
    }

    private boolean isBelow(int parts, long amount, long streamedAmount, Line line) {
        return amount * parts < capacity
                || (line.equals(plainLine)
                        && (amount - streamedAmount) * parts * PLAIN_PARTS < capacity);
    }

    /** See {@link Ticket#isScarce}. */
    boolean isScarce(Call call) {
        int index = lane.index();
        long own = call.used[index];
        long ofShares = Math.max((call.connection.used[index] - own) * CONNECTION_PARTS,
                (call.connection.client.used[index] - own) * CLIENT_PARTS);
        return SCARCE_PARTS * Math.max(used - own, ofShares) >= capacity;
    }

    void add(Claim claim, Claim.Wait wait) {
        claim.wait = wait;
        line(claim.isStreamed).add(claim);
        waitingCount++;
        claim.call.connection.client.waitBegins(wait.sinceNanos());
    }

    /**
     * The claim whose turn it is; null if all must wait. Its client and its connection go to the end of the line.
     *
     * @param freed has just given something back
     */
    @Nullable
    Claim next(Client.Connection freed) {
        if (waitingCount == 0) {
            return null;
        }
        Claim claim = next(line(isStreamedNext), freed);
        if (claim == null) {
            return next(line(!isStreamedNext), freed);
        }
        isStreamedNext = !isStreamedNext;
        return claim;
    }

    /* The search is short: only a few can have their whole share while the lane is not full. */
    private @Nullable Claim next(Line line, Client.Connection freed) {
        Client.Connection connection = isFull(line)
                ? null
                : line.first(client -> isBelowShare(client, line), one -> isBelowShare(one, line));
        if (connection == null && mayUseReserve(freed) && line.contains(freed)) {
            connection = freed;
        }
        return connection == null ? null : line.rotate(connection);
    }

    /** Ends the wait of {@code claim}. */
    void remove(Claim claim, long nowNanos) {
        line(claim.isStreamed).remove(claim);
        waitingCount--;
        waitedNanos += waitNanos(claim, nowNanos);
        claim.call.connection.client.waitEnds(nowNanos);
        claim.wait = null;
    }

    /** The last claim of the client, and of its connection, with the most claims that wait. */
    Claim lastOfLongestLine() {
        return plainLine.lastOfLongest(); // Only reads need this, and no read is streamed.
    }

    private static long waitNanos(Claim claim, long nowNanos) {
        return nowNanos - Objects.requireNonNull(claim.wait).sinceNanos();
    }

    /** Whether another connection waits for memory that {@code holder} could free: of the lane, or of their client's share. */
    boolean blocksOthers(Client.Connection holder) {
        return Stream.of(plainLine, streamedLine).anyMatch(line -> line.first(
                client -> client.equals(holder.client)
                        || (isFull(line) && isBelowShare(client, line)),
                other -> !other.equals(holder) && isBelowShare(other, line)) != null);
    }

    int waitingCount() {
        return waitingCount;
    }

    long used() {
        return used;
    }

    Load.OfLane load(Clients clients, long nowNanos) {
        long longestNanos = Stream.concat(plainLine.oldest(), streamedLine.oldest())
                .mapToLong(claim -> waitNanos(claim, nowNanos)).max().orElse(0);
        Optional<ClientName> heaviest = clients.all().stream()
                .filter(client -> client.used[lane.index()] > 0)
                .max(Comparator.comparingLong(client -> client.used[lane.index()]))
                .map(client -> client.name);
        return new Load.OfLane(lane, used, capacity, waitingCount, longestNanos, waitedNanos,
                refusals, heaviest);
    }
}
