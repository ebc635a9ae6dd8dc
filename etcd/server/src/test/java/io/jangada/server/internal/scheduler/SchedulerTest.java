// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests who gets a turn and who is refused, in virtual time. A call is named "client/connection". */
class SchedulerTest {
    private static final int MIB = 1 << 20;
    private static final int READS_WAITING_MAX = 20;

    private long nanos = Long.MAX_VALUE - 5; // Close to the overflow of the clock.
    /** Large responses have 8 MiB, small ones 1 MiB, open calls 16 MiB, and reads two threads. */
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(192 * MIB, 64 * MIB, 2),
                    new ClientLimits(1, READS_WAITING_MAX, 16 * MIB, Duration.ofMinutes(1), 0, 2,
                            Map.of(), ClientLimits.DEFAULT.warningRequestDuration())),
            () -> nanos);
    private final List<String> served = new ArrayList<>();
    private final List<Turn> turns = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();

    @Test
    void clientsTakeTurnsAndSoDoTheirConnections() {
        for (String name : List.of("a/1", "a/1", "a/1", "a/1", "a/1", "a/2", "b/1", "b/1")) {
            ask(name, Lane.LONG_READS, 1);
        }

        endAll();

        assertThat(served).containsExactly("a/1", "a/1", "a/1", "b/1", "a/2", "b/1", "a/1", "a/1");
    }

    @Test
    void finishedWriteDoesNotShrinkAgain() {
        Ticket ticket = ask("a/1", Lane.SMALL_WRITES, 1_000);
        turns.get(0).proposed(100);
        endAll();

        ticket.shrinkWrites();

        assertThat(load(Lane.SMALL_WRITES).used()).isZero();
    }

    @Test
    void frozenConnectionAndFrozenClientKeepOnlyTheirShares() {
        for (int i = 0; i < 100; i++) {
            ask("a/" + i / 10, Lane.LARGE_RESPONSES, MIB);
        }
        ask("b/1", Lane.LARGE_RESPONSES, MIB);

        assertThat(served).containsExactly("a/0", "a/1", "a/2", "a/3", "b/1");
        assertThat(refused).isEmpty();
    }

    @Test
    void cheapWorkPassesExpensiveWorkOfItsOwnConnection() {
        ask("a/1", Lane.LARGE_RESPONSES, 100 * MIB);
        ask("a/1", Lane.LARGE_RESPONSES, MIB);

        assertThat(served).hasSize(1);
        assertThat(open("a/1").maybeTake(Lane.SMALL_RESPONSES, 100)).isNotNull();
    }

    @Test
    void connectionThatReadsGetsSmallResponsesBesideFrozenOnesOfItsClient() {
        for (int i = 0; i < 60; i++) {
            ask("a/frozen" + i, Lane.SMALL_RESPONSES, Lane.SMALL_BYTES_MAX);
        }
        turns.clear();
        for (int i = 0; i < 3; i++) {
            ask("a/reading", Lane.SMALL_RESPONSES, Lane.SMALL_BYTES_MAX);
        }

        endAll();

        assertThat(served).filteredOn("a/reading"::equals).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"SMALL_RESPONSES", "LARGE_RESPONSES"})
    void unreadStreamsNeverHoldUpOtherCalls(Lane lane) {
        for (int i = 0; i < 300; i++) {
            Ticket stream = open(i / 100 + "/" + i / 10);
            stream.markStream();
            stream.ask(lane, MIB, Runnable::run, _ -> {});
        }
        assertThat(load(lane).used()).isGreaterThanOrEqualTo(load(lane).capacity());

        for (int i = 0; i < 3; i++) {
            ask("0/0", lane, MIB);
        }
        assertThat(served).as("their memory is bounded too").hasSize(1);
        endAll();

        assertThat(served).hasSize(3);
    }

    @Test
    void streamsAndOtherCallsTakeTurns() {
        for (int i = 0; i < 5; i++) {
            ask("a/1", Lane.LARGE_RESPONSES, MIB);
        }
        Ticket stream = open("a/1");
        stream.markStream();
        stream.ask(Lane.LARGE_RESPONSES, MIB, Runnable::run, _ -> served.add("stream"));

        endAll();

        assertThat(served.indexOf("stream")).isEqualTo(2);
    }

    @Test
    void slowUploadsHoldUpNoRequestThatFitsItsWindow() {
        ask("a/slow", Lane.LARGE_REQUESTS, 8 * MIB);

        assertThat(open("a/fast").maybeTake(Lane.LARGE_REQUESTS, 40_000)).isNotNull();
    }

    @Test
    void theNextRequestComesInWhileAWriteIsInFlight() {
        Ticket write = ask("a/1", Lane.LARGE_REQUESTS, MIB);
        turns.get(0).arrived();
        ask("a/1", Lane.LARGE_REQUESTS, MIB);
        assertThat(served).hasSize(1);

        write.ask(Lane.LARGE_WRITES, MIB, Runnable::run, turn -> turn.proposed(MIB));

        assertThat(served).hasSize(2);
    }

    @Test
    void refusalGoesToTheClientThatHoldsMostAndNotToTheNextOne() {
        open("heavy/light").hold(MIB);
        open("heavy/heavy").hold(9 * MIB);
        open("other/1").hold(6 * MIB);

        open("next/1").hold(1);

        assertThat(refused).containsExactly("heavy/heavy");
    }

    @Test
    void stormOfConnectionsLosesItsNewestOnes() {
        Ticket working = open("a/working");
        working.hold(50_000);

        for (int i = 0; i < 2_000; i++) {
            open("a/" + i).hold(16 << 10);
        }

        assertThat(refused).isNotEmpty().doesNotContain("a/working", "a/0");
        assertThat(load(Lane.OPEN_CALLS).used()).isLessThanOrEqualTo(16L * MIB);
    }

    @Test
    void responsesWithoutATurnAreBoundedToo() {
        for (int i = 0; i < 100; i++) {
            turns.add(open("frozen/1").sending(MIB));
        }
        turns.add(open("b/1").sending(MIB));

        assertThat(refused).containsOnly("frozen/1");
        assertThat(load(Lane.LARGE_RESPONSES).used()).isLessThanOrEqualTo(17L * MIB);
    }

    @Test
    void unreadResultsOfWritesHoldUpNoSmallRead() {
        for (int i = 0; i < 1_000; i++) {
            turns.add(open("frozen/1").sending(Lane.SMALL_BYTES_MAX));
        }

        ask("b/1", Lane.SMALL_RESPONSES, Lane.SMALL_BYTES_MAX);

        assertThat(served).containsExactly("b/1");
        assertThat(refused).containsOnly("frozen/1");
    }

    @Test
    void tooManyWaitingReadsRefuseTheLongestLine() {
        for (int i = 0; i < 2 + READS_WAITING_MAX; i++) {
            ask("a/1", Lane.LONG_READS, 1);
        }
        ask("b/1", Lane.LONG_READS, 1);

        assertThat(refused).containsExactly("a/1");
    }

    @Test
    void frozenReaderLosesItsMemoryOnlyOnceAnotherWaitsAndASlowOneNever() {
        Ticket slow = open("slow/1");
        turns.add(slow.sending(5 * MIB));
        turns.add(open("frozen/1").sending(4 * MIB));
        pass(100, () -> slow.sent(1_000));
        assertThat(refused).isEmpty();

        ask("b/1", Lane.LARGE_RESPONSES, 4 * MIB);
        ask("c/1", Lane.LARGE_RESPONSES, MIB);
        pass(100, () -> slow.sent(1_000));

        assertThat(refused).containsExactly("frozen/1");
        assertThat(served).containsExactly("b/1");
    }

    @Test
    void uploadThatTricklesLosesItsTurnButOneThatHasArrivedKeepsIt() {
        ask("arrived/1", Lane.LARGE_REQUESTS, 3 * MIB);
        turns.get(0).arrived();
        Ticket trickling = ask("trickling/1", Lane.LARGE_REQUESTS, MIB);
        ask("b/1", Lane.LARGE_REQUESTS, MIB);
        pass(Scheduler.BLOCKING_TICKS_MAX, () -> trickling.received(1));
        assertThat(refused).isEmpty();

        pass(1, () -> trickling.received(1));

        assertThat(refused).containsExactly("trickling/1");
        assertThat(served).endsWith("b/1");
    }

    @Test
    void frozenConnectionGivesWayToAnotherOneOfItsClient() {
        turns.add(open("a/frozen").sending(4 * MIB));
        turns.add(open("b/frozen").sending(MIB));
        ask("a/reading", Lane.LARGE_RESPONSES, MIB);

        pass(Scheduler.BLOCKING_TICKS_MAX + 1, () -> {});

        assertThat(refused).containsExactly("a/frozen");
        assertThat(served).containsExactly("a/reading");
    }

    @Test
    void connectionThatHoldsUpOnlyItselfHasTheWholeStallTimeout() {
        turns.add(open("a/1").sending(9 * MIB));
        ask("a/1", Lane.LARGE_RESPONSES, MIB);
        pass(60, () -> {});
        assertThat(refused).isEmpty();

        pass(1, () -> {});

        assertThat(refused).hasSize(1);
        assertThat(served).hasSize(1);
    }

    @Test
    void cancelledWriteKeepsItsTurnAndAWaitingOneIsDropped() {
        Ticket proposed = ask("a/1", Lane.LARGE_WRITES, 8 * MIB);
        Ticket waiting = ask("a/2", Lane.LARGE_WRITES, MIB);
        ask("a/3", Lane.LARGE_WRITES, MIB);
        proposed.close();
        waiting.close();
        assertThat(served).containsExactly("a/1");

        endAll();

        assertThat(served).containsExactly("a/1", "a/3");
        assertThat(proposed.hasDroppedWrite()).isFalse();
        assertThat(waiting.hasDroppedWrite()).isTrue();
    }

    @Test
    void turnThatCannotStartGoesToTheNext() {
        ask("a/1", Lane.LONG_READS, 2);
        open("b/1").ask(Lane.LONG_READS, 2, _ -> {
            throw new RejectedExecutionException();
        }, turns::add);
        ask("c/1", Lane.LONG_READS, 2);

        endAll();

        assertThat(refused).containsExactly("b/1");
        assertThat(served).containsExactly("a/1", "c/1");
    }

    @Test
    void eachClientHasARateOfItsOwn() {
        var passed = Stream.of("a/1", "a/2", "a/3", "b/1")
                .map(name -> open(name).isWithinRate(KVGrpc.getPutMethod())).toList();

        assertThat(passed).containsExactly(true, true, false, true);
        assertThat(scheduler.load().rateRefusals()).isOne();
    }

    @Test
    void countsIncludeTheWaitsThatStillLast() {
        Ticket first = ask("a/1", Lane.LARGE_RESPONSES, MIB);
        first.received(3);
        first.sent(4);
        ask("a/1", Lane.LARGE_RESPONSES, MIB);
        nanos += 100;

        assertThat(scheduler.clients())
                .containsExactly(new Load.OfClient(client("a/1"), 1, 2, 3, 4, MIB, 1, 100, 0));
        assertThat(load(Lane.LARGE_RESPONSES).longestWaitNanos()).isEqualTo(100);
    }

    @Test
    void onlyTheLastClientsThatHaveLeftAreRemembered() {
        open("staying/1").hold(1);
        for (int i = 0; i < 2 * Clients.IDLE_MAX; i++) {
            open(i + "/1").close();
        }

        assertThat(scheduler.clients()).hasSize(Clients.IDLE_MAX + 1)
                .extracting(Load.OfClient::name).contains(client("staying/1"));
    }

    @Test
    void randomCallsStayWithinTheLanesAreAllServedAndRepeatExactly() {
        long seed = Long.getLong("jangada.seed", new SplittableRandom().nextLong());
        System.out.println("seed " + seed);
        SchedulerTest again = new SchedulerTest();

        callAtRandom(new SplittableRandom(seed));
        again.callAtRandom(new SplittableRandom(seed));

        assertThat(again.served).isEqualTo(served);
        assertThat(again.refused).isEqualTo(refused);
    }

    private void callAtRandom(SplittableRandom random) {
        List<Ticket> tickets = new ArrayList<>(List.of(open("0/0")));
        List<Lane> lanes = List.of(Lane.values());
        for (int step = 0; step < 5_000; step++) {
            Lane lane = lanes.get(random.nextInt(1, lanes.size()));
            Ticket some = tickets.get(random.nextInt(tickets.size()));
            int amountMax = lane.isReads()
                    ? 1
                    : lane == Lane.SMALL_RESPONSES ? Lane.SMALL_BYTES_MAX : 2 * MIB;
            switch (random.nextInt(8)) {
                case 0 -> some.close();
                case 1 -> some.hold(random.nextInt(MIB));
                case 2 -> pass(1, () -> {});
                case 3 -> {
                    if (!turns.isEmpty()) {
                        turns.remove(random.nextInt(turns.size())).end();
                    }
                }
                default -> tickets.add(ask(random.nextInt(4) + "/" + random.nextInt(6), lane,
                        1 + random.nextInt(amountMax)));
            }
            LaneQueue queue = scheduler.queue(lane);
            assertThat(queue.used()).as("%s", lane)
                    .isLessThan(queue.capacity + reserveOf(queue) + amountMax);
        }
        endAll();
        assertThat(scheduler.load().lanes()).allMatch(lane -> lane.waiting() == 0);
        tickets.forEach(Ticket::close);
        assertThat(scheduler.load().lanes()).allMatch(lane -> lane.used() == 0);
        assertThat(scheduler.clients())
                .allMatch(one -> one.connections() == 0 && one.heldBytes() == 0);
    }

    /* Short requests may pass a lane that is full of uploads, until they hold a quarter of it. */
    private static long reserveOf(LaneQueue queue) {
        return switch (queue.lane) {
            case SMALL_RESPONSES -> (LaneQueue.RESERVE_FACTOR - 1) * queue.capacity;
            case LARGE_REQUESTS -> queue.capacity / 4 + (64 << 10);
            default -> 0;
        };
    }

    private static ClientName client(String name) {
        return new ClientName(ClientName.Kind.USER, name.substring(0, name.indexOf('/')));
    }

    private Ticket open(String name) {
        return scheduler.openCall(client(name), name, () -> refused.add(name));
    }

    @CanIgnoreReturnValue
    private Ticket ask(String name, Lane lane, long amount) {
        Ticket ticket = open(name);
        ticket.ask(lane, amount, Runnable::run, turn -> {
            served.add(name);
            turns.add(turn);
        });
        return ticket;
    }

    private void endAll() {
        while (!turns.isEmpty()) {
            turns.remove(0).end();
        }
    }

    private void pass(long ticks, Runnable eachTick) {
        for (long i = 0; i < ticks; i++) {
            eachTick.run();
            nanos += Scheduler.TICK.toNanos();
            scheduler.tick();
        }
    }

    private Load.OfLane load(Lane lane) {
        return scheduler.load().lanes().get(lane.index());
    }
}
