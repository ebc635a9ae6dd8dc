// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that sends one request after the other at a steady pace. After a request without a definite answer it turns to another member.
 * Belongs to one thread; other threads may read its record after that thread has ended.
 */
final class Client implements Runnable {
    private static final long ANSWER_MILLIS_MAX = 4_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final int id;
    private final List<Member> members;
    private final Clock clock;
    private final CountDownLatch over;
    private final long paceNanos;
    private final SplittableRandom random;
    private final Requests requests;
    private final List<Operation> record = new ArrayList<>();
    private int member;
    /** Written by the client's thread; read by the thread that makes faults. */
    private volatile boolean hasWritten;

    /**
     * A client that sends requests until {@code over} opens.
     *
     * @param id the client's number, from 0 on; together with the plan's seed it decides the requests
     * @param paceNanos the shortest time between two requests
     */
    Client(int id, Plan plan, List<Member> members, Clock clock, CountDownLatch over,
            long paceNanos) {
        this.id = id;
        this.members = members;
        this.clock = clock;
        this.over = over;
        this.paceNanos = paceNanos;
        random = new SplittableRandom(plan.seed() * 1_000_003 + id);
        requests = new Requests(id, plan.keys(), random.split());
        member = id % members.size();
    }

    @Override
    public void run() {
        long next = clock.nanos() + random.nextLong(paceNanos);
        while (awaitTurn(next)) {
            Response response = ask(requests.next());
            if (response instanceof Response.Put) {
                hasWritten = true;
            }
            if (!(response instanceof Response.Done)) {
                member = random.nextInt(members.size());
                if (response instanceof Response.Unknown
                        || response.equals(new Response.Refused(Response.Reason.OTHER))) {
                    park(PAUSE_NANOS); // Leaves processor time for the members.
                }
            }
            next = Math.max(next + paceNanos, clock.nanos());
        }
    }

    /** Waits until {@code nanos}. Returns false once the load is over. */
    private boolean awaitTurn(long nanos) {
        try {
            return !over.await(nanos - clock.nanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Whether a member has acknowledged a put of the load. Any thread may ask. */
    boolean hasWritten() {
        return hasWritten;
    }

    /** Writes {@code key} until a member acknowledges it. Returns the revision; 0 if no member does so before {@code lastNanos}. */
    long write(int key, long lastNanos) {
        while (clock.nanos() < lastNanos) {
            Response response = ask(requests.put(key));
            if (response instanceof Response.Put put) {
                return put.revision();
            }
            member = random.nextInt(members.size());
            park(PAUSE_NANOS);
        }
        return 0;
    }

    private Response ask(Request request) {
        long called = clock.nanos();
        Response response = Caller.call(members.get(member).channel(), request,
                ANSWER_MILLIS_MAX);
        record.add(new Operation(record.size(), id, called, clock.nanos(), request, response));
        requests.observe(response);
        return response;
    }

    /** All requests with their responses. */
    List<Operation> record() {
        return List.copyOf(record);
    }

    private static void park(long nanos) {
        if (nanos > 0) {
            LockSupport.parkNanos(nanos);
        }
    }
}
