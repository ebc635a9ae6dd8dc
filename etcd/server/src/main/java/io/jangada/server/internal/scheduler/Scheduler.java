// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.grpc.MethodDescriptor;
import io.jangada.server.config.ClientLimits;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's admission control: it decides when a client's call may use memory, a reader thread or the Raft log.
 *
 * <h2>The problem</h2>
 *
 * <p>A request of a few bytes can need megabytes for its response, and that memory stays in use until the client reads it.
 * Without a limit, one client can run the member out of memory. With one shared limit, that client can use it all up, and then
 * everybody's requests fail. So the scheduler makes expensive work <em>wait</em>, in a fair order, and lets cheap work pass. It
 * refuses a call only as a last resort.
 *
 * <p>A {@link Lane} is one resource, with a capacity and a queue. There are lanes for the memory of large requests, the memory of
 * responses, reader threads, and writes in flight. The last three have one lane for cheap work and one for expensive work; a
 * message above 32 KiB is large. A {@link Turn} is a permit for some amount of a lane, as from a semaphore. A call asks for a
 * turn before it does the work, and releases the turn afterwards. A waiting call blocks no thread, and most of a large request
 * stays at its sender, held back by flow control. A <em>client</em> is a user, or else a certificate name, or else an address.
 *
 * <h2>An example</h2>
 *
 * <p>With a 1 GiB heap, the lane for large responses has 128 MiB. One client may hold 64 MiB of it, and one connection 16 MiB.
 *
 * <ol>
 *   <li>Client A sends 100 gets of a 1 MiB value on one connection, and reads the responses slowly. About 16 gets are admitted.
 *       The others wait, although the lane is almost empty, because the connection has used up its share.
 *   <li>A sends a small get on the same connection. It uses the lane for small responses, so it overtakes the waiting gets.
 *   <li>A repeats step 1 on more connections until it holds 64 MiB. Client B does the same, and the lane is full.
 *   <li>Client C asks for one large value, and must wait. As responses are sent, the freed memory goes to A, B and C in rotation.
 *       So C waits for at most one more get of A and one of B to be admitted, and not for their hundreds.
 *   <li>If A and B stop reading instead, no memory is freed. After 10 s, the scheduler fails their stalled calls until C is
 *       admitted.
 * </ol>
 *
 * <h2>When a call waits</h2>
 *
 * <ul>
 *   <li><b>Capacity.</b> A lane admits a call of any size while its usage is below its capacity. The last call may overshoot, so
 *       even a call that is larger than the whole lane does not starve. The shares below allow the same overshoot.
 *   <li><b>Shares.</b> In the request and response lanes, a call also waits while its client holds half of the capacity, or its
 *       connection an eighth. This applies even on an idle member, because a client that freezes gives nothing back. Reader
 *       threads and writes need no shares, because the member finishes that work without the client's help.
 *   <li><b>Order.</b> Waiting clients are served round-robin, and so are the connections of each client.
 *   <li><b>No deadlock.</b> A call that holds a turn waits only for a later lane: request, response, reader, write. If a running
 *       read needs more memory than it can get, it gives up its thread and its partial result, waits, and starts again.
 *   <li><b>A reserve for unary calls.</b> A client may not read its watch until a get returns, so streams must not block gets.
 *       If a lane or a share is full, a unary call is still admitted while unary calls hold less than a quarter of it. The same
 *       rule protects requests up to 64 KiB from longer uploads.
 *   <li><b>A reserve for healthy connections.</b> A client's frozen connections must not block its other ones. So a connection
 *       with at most 4 KiB of unsent small responses may get another one, until that lane holds three times its capacity.
 *   <li><b>Writes.</b> Nothing can overtake an entry in the log, so a flood must wait before it is proposed. A write holds its
 *       turn until it has a result. At first, the turn covers the estimated work of applying the write. While other writes wait,
 *       the turn shrinks to about the write's size, once 2 ms have passed and the member has applied what was committed by then.
 *       So a slow state machine slows admission, while a slow commit only limits the bytes in flight. Scans, range deletions and
 *       very long transactions keep part of their cost, because their size does not bound their work.
 * </ul>
 *
 * <h2>When a call is refused</h2>
 *
 * <ul>
 *   <li>Some memory cannot wait, because it is already allocated when it is counted: connections, open calls and watchers
 *       ({@link Lane#OPEN_CALLS}), and responses whose size was not predicted. If it exceeds its limit, the scheduler picks the
 *       client that holds the most, and fails calls on that client's heaviest connection, no matter who allocated last.
 *   <li>A call is <em>stalled</em> while the member waits for its client to send or read the next 4 KiB. It fails after 10 s if a
 *       different connection waits for its memory, or after {@code --client-stall-timeout} if any call waits in the lane.
 *   <li>If more than {@code --max-waiting-ranges} reads wait in a lane, the client with the most waiting reads loses one.
 *   <li>A request exceeds one of the operator's rate limits ({@link Rates}), which are off by default.
 * </ul>
 *
 * <h2>What it does not do</h2>
 *
 * <p>Each member schedules only its own clients, so a small write still waits for all entries that any member has already
 * proposed. The rotation counts calls, not bytes, and applications with the same client name have one share between them. The
 * scheduler puts no timeout on a wait. It never delays Raft's messages or compactions, and each keep-alive stream may always have
 * one lease renewal in flight. Permissions are checked elsewhere, by {@code FrontDoor}. ADR 32 has the rejected alternatives.
 *
 * <h2>Classes and threads</h2>
 *
 * <p>The transport opens a {@link Ticket} for each call, through which the call asks for turns. {@link Capacities} sizes the
 * lanes, {@link LaneQueue} checks capacity and shares, {@link Line} keeps the order, and {@link Victims} picks the calls to fail.
 * Outside this package, {@code ReadCall} and {@code WriteCall} take a request through its lanes, and {@code ApplyPace} shrinks
 * write turns.
 *
 * <p>The scheduler has no thread or timer, so the simulator can replay its decisions. Thread-safe: one lock guards all lanes,
 * clients and calls. Admitted work and refusal callbacks run after the lock is released.
 */
public final class Scheduler {
    /** The time between two calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofSeconds(1);
    /** How long a stalled call may keep memory for which other connections wait. */
    static final long BLOCKING_TICKS_MAX = 10;
    /** Refusals free this part of a lane at once, since the search for the heaviest call looks at all of them. */
    private static final int FREED_PARTS = 64;

    private final LaneQueue[] queues;
    private final Clients clients = new Clients();
    private final Rates rates;
    private final LongSupplier nanos;
    private final int readsWaitingMax;
    private final long stalledTicksMax;
    /** The work and the refusals that are decided, and have not run yet. */
    private final Queue<Runnable> decided = new ConcurrentLinkedQueue<>();
    /** The turns to write that still count the work of applying, with their bytes. */
    private final Map<Claim, Long> shrinking = new LinkedHashMap<>();
    private long ticks;
    private long rateRefusals;

    /** {@code nanos} is a clock that never goes back. */
    public Scheduler(Capacities capacities, LongSupplier nanos) {
        ClientLimits limits = capacities.limits();
        this.queues = Arrays.stream(Lane.values()).map(lane -> new LaneQueue(lane, capacities))
                .toArray(LaneQueue[]::new);
        this.rates = new Rates(limits, nanos);
        this.nanos = nanos;
        this.readsWaitingMax = limits.rangesWaitingMax();
        this.stalledTicksMax = limits.stallTimeout().isZero()
                ? Long.MAX_VALUE
                : Math.ceilDiv(limits.stallTimeout().toNanos(), TICK.toNanos());
    }

    /**
     * Opens the ticket of a call.
     *
     * @param connection any object that stands for the call's connection
     * @param onRefusal runs on any thread if the scheduler has closed the ticket; it must queue a task that ends the call
     */
    public synchronized Ticket openCall(ClientName client, Object connection, Runnable onRefusal) {
        Call call = open(client, connection, onRefusal);
        call.connection.client.requests++;
        return call;
    }

    /** Opens a ticket for the memory of the connection itself. It does not count as a request. */
    public synchronized Ticket openConnection(ClientName client, Object connection,
            Runnable onRefusal) {
        return open(client, connection, onRefusal);
    }

    private Call open(ClientName client, Object connection, Runnable onRefusal) {
        Call call = new Call(this, clients.connection(client, connection), onRefusal);
        call.connection.calls.add(call);
        return call;
    }

    /** Lets time pass, and refuses the stalled calls whose memory others wait for. */
    public void tick() {
        synchronized (this) {
            ticks++;
            for (LaneQueue queue : queues) {
                if (queue.lane.isMemory() && queue.waitingCount() > 0) {
                    refuseStalled(queue);
                }
            }
        }
        runDecided();
    }

    private void refuseStalled(LaneQueue queue) {
        for (Call call : Victims.stalled(clients, queue.lane)) {
            if (call.stalledTicks() > stalledTicksMax
                    || (call.stalledTicks() > BLOCKING_TICKS_MAX
                            && queue.blocksOthers(call.connection))) {
                refuse(call, queue.lane);
            }
        }
    }

    /** The counts of the lanes. */
    public synchronized Load load() {
        long now = nanos.getAsLong();
        return new Load(Arrays.stream(queues).map(queue -> queue.load(clients, now)).toList(),
                rateRefusals);
    }

    /** The counts of all connected clients, and of the last ones that have left. */
    public synchronized List<Load.OfClient> clients() {
        long now = nanos.getAsLong();
        return clients.all().stream().map(client -> client.load(now)).toList();
    }

    synchronized @Nullable Turn maybeTake(Claim claim) {
        if (claim.call.isClosed || !queue(claim.lane).admits(claim)) {
            return null;
        }
        grant(claim);
        use(claim);
        return claim;
    }

    void ask(Claim claim, Executor executor, Consumer<Turn> work) {
        Turn turn;
        synchronized (this) {
            turn = maybeTake(claim);
            if (turn == null && !claim.call.isClosed) {
                enqueue(claim, new Claim.Wait(nanos.getAsLong(), executor, work));
            }
        }
        runDecided();
        if (turn != null) {
            work.accept(turn);
        }
    }

    private void enqueue(Claim claim, Claim.Wait wait) {
        LaneQueue queue = queue(claim.lane);
        claim.call.claims.add(claim);
        queue.add(claim, wait);
        if (claim.lane.isReads() && queue.waitingCount() > readsWaitingMax) {
            refuse(queue.lastOfLongestLine().call, claim.lane);
        }
    }

    private void grant(Claim claim) {
        claim.call.hasHadWriteTurn |= claim.lane.isWrites();
        begin(claim, claim.lane == Lane.LARGE_REQUESTS);
    }

    /* A stream may have a turn in each lane. A turn that another thread grants must not change the lane of the response being sent. */
    private synchronized void use(Claim claim) {
        if (claim.lane.isResponses() && claim.call.claims.contains(claim) && !claim.needsClient) {
            claim.call.response = claim;
        }
    }

    private void begin(Claim claim, boolean needsClient) {
        claim.call.claims.add(claim);
        claim.call.setNeedsClient(claim, needsClient);
        queue(claim.lane).count(claim, claim.amount);
    }

    void hold(Call call, long bytes) {
        synchronized (this) {
            if (!call.isClosed) {
                queue(Lane.OPEN_CALLS).count(call, bytes);
                keepLimit(Lane.OPEN_CALLS);
            }
        }
        runDecided();
    }

    Turn sending(Call call, long bytes) {
        Claim claim;
        synchronized (this) {
            Claim asked = call.response;
            // Responses without a turn must not fill the small lane: the small reads of all clients would wait.
            Lane withoutTurn = bytes > Lane.SMALL_BYTES_MAX
                    ? Lane.LARGE_RESPONSES
                    : Lane.OPEN_CALLS;
            claim = new Claim(call, asked == null ? withoutTurn : asked.lane, bytes);
            if (asked == null && !call.isClosed) {
                keepLimit(claim.lane);
            }
            if (!call.isClosed) {
                begin(claim, true);
            }
        }
        runDecided();
        return claim;
    }

    private void keepLimit(Lane lane) {
        LaneQueue queue = queue(lane);
        if (queue.used() <= queue.limit) {
            return;
        }
        long target = queue.limit - queue.limit / FREED_PARTS;
        while (queue.used() > target) {
            for (Call call : Victims.heaviest(clients, lane)) {
                if (queue.used() > target) {
                    refuse(call, lane);
                }
            }
        }
    }

    void resize(Claim claim, long amount) {
        synchronized (this) {
            if (claim.call.claims.contains(claim)) {
                use(claim);
                setAmount(claim, amount);
            }
        }
        runDecided();
    }

    private void setAmount(Claim claim, long amount) {
        queue(claim.lane).count(claim, amount - claim.amount);
        claim.amount = amount;
        giveTurns(claim);
    }

    /* The turn to write counts the request from now on, so the next request may come in. */
    void proposed(Claim write, long bytes) {
        synchronized (this) {
            Call call = write.call;
            if (call.claims.contains(write) && bytes < write.amount) {
                shrinking.put(write, bytes);
            }
            if (call.used[Lane.LARGE_REQUESTS.index()] > 0) {
                call.claims.toList().stream().filter(Claim::isArrivedRequest)
                        .forEach(this::release);
            }
        }
        runDecided();
    }

    void shrinkWrites() {
        synchronized (this) {
            shrinking.forEach(this::setAmount);
            shrinking.clear();
        }
        runDecided();
    }

    void end(Claim claim) {
        synchronized (this) {
            release(claim);
        }
        runDecided();
    }

    private void release(Claim claim) {
        Call call = claim.call;
        if (call.claims.remove(claim)) {
            call.setNeedsClient(claim, false);
            call.response = claim.equals(call.response) ? null : call.response;
            queue(claim.lane).count(claim, -claim.amount);
            if (claim.lane.isWrites()) {
                shrinking.remove(claim);
            }
            giveTurns(claim);
        }
    }

    private void giveTurns(Claim freed) {
        LaneQueue queue = queue(freed.lane);
        Claim next;
        while ((next = queue.next(freed.call.connection)) != null) {
            Claim claim = next;
            Claim.Wait wait = Objects.requireNonNull(claim.wait);
            queue.remove(claim, nanos.getAsLong());
            grant(claim);
            decided.add(() -> start(claim, wait));
        }
    }

    private void start(Claim claim, Claim.Wait wait) {
        try {
            wait.executor().execute(() -> {
                use(claim);
                wait.work().accept(claim);
            });
        } catch (RejectedExecutionException _) {
            synchronized (this) {
                refuse(claim.call, claim.lane);
                release(claim);
            }
        }
    }

    private void refuse(Call call, Lane lane) {
        if (!call.isClosed) {
            countRefusal(call, lane);
            decided.add(call.onRefusal);
            remove(call);
        }
    }

    void close(Call call) {
        synchronized (this) {
            if (!call.isClosed) {
                remove(call);
            }
        }
        runDecided();
    }

    /* The waits end first. Otherwise the call would get the memory that it frees. */
    private void remove(Call call) {
        List<Claim> claims = call.claims.toList();
        for (Claim claim : claims) {
            if (claim.wait != null) {
                queue(claim.lane).remove(claim, nanos.getAsLong());
                call.claims.remove(claim);
                call.hasDroppedWrite |= claim.lane.isWrites();
            }
        }
        call.isClosed = true;
        for (Claim claim : claims) {
            if (claim.lane.isMemory()) {
                release(claim);
            }
        }
        queue(Lane.OPEN_CALLS).count(call, -call.used[Lane.OPEN_CALLS.index()]);
        clients.remove(call);
    }

    private void runDecided() {
        Runnable next;
        while ((next = decided.poll()) != null) {
            next.run();
        }
    }

    boolean isWithinRate(Client client, MethodDescriptor<?, ?> method) {
        if (!rates.limits(method)
                || rates.passes(client.name, String.valueOf(method.getBareMethodName()))) {
            return true;
        }
        synchronized (this) {
            client.refusals++;
            rateRefusals++;
        }
        return false;
    }

    synchronized void countRefusal(Call call, Lane lane) {
        queue(lane).refusals++;
        call.connection.client.refusals++;
    }

    LaneQueue queue(Lane lane) {
        return queues[lane.index()];
    }

    long ticks() {
        return ticks;
    }
}
