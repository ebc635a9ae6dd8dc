// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** The open calls and reads of a client, with their deadlines and their groups. Belongs to the client's loop. */
final class Requests {
    static final CallResult.Refused CLOSED = new CallResult.Refused(Refusal.CLOSED,
            "the client is closed");
    private static final CallResult.Refused CANCELLED = new CallResult.Refused(Refusal.CLOSED,
            "the caller has cancelled the request");

    /** Beyond this number, the client forgets the group that was unused longest. Open requests keep their group. */
    private static final int GROUPS_MAX = 131_072;

    /** Creates a request that reports to {@code ended}. */
    interface Factory {
        Pending create(RemoteGroup group, Consumer<CallResult> ended);
    }

    private record Timed(Pending request, Future<?> deadline) {}

    private final Dialer dialer;
    private final Hosts hosts;
    private final LinkedHashMap<Long, RemoteGroup> groups = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<Long, Timed> open = new LinkedHashMap<>();
    private boolean isClosed;

    Requests(Dialer dialer, Hosts hosts) {
        this.dialer = dialer;
        this.hosts = hosts;
    }

    /** @param id unique in this client */
    void begin(long id, long group, long deadlineNanos, Factory factory,
            Consumer<CallResult> ended) {
        if (isClosed) {
            ended.accept(CLOSED);
            return;
        }
        Pending request = factory.create(group(group), result -> {
            requireNonNull(open.remove(id)).deadline().cancel(false);
            ended.accept(result);
        });
        open.put(id, new Timed(request,
                dialer.schedule(() -> timeOut(request), deadlineNanos - System.nanoTime())));
        request.start();
    }

    /** Ends the request {@code id}, if it is still open. */
    void cancel(long id) {
        Timed timed = open.get(id);
        if (timed != null) {
            timed.request().giveUp(CANCELLED);
        }
    }

    private RemoteGroup group(long id) {
        RemoteGroup group = groups.computeIfAbsent(id, _ -> {
            Route route = new Route(id, hosts);
            return new RemoteGroup(dialer, route, new ClientSession(dialer, route));
        });
        if (groups.size() > GROUPS_MAX) {
            groups.pollFirstEntry();
        }
        return group;
    }

    private static void timeOut(Pending request) {
        CallResult.Refused obstacle = request.obstacle();
        request.giveUp(
                new CallResult.Refused(obstacle.reason(), "timed out: " + obstacle.explanation()));
    }

    /** Ends the newest requests first: the end of an older call would let a waiting one begin. */
    void close() {
        isClosed = true;
        for (long id : List.copyOf(open.keySet()).reversed()) {
            Timed timed = open.get(id);
            if (timed != null) { // One request may end another.
                timed.request().giveUp(CLOSED);
            }
        }
    }
}
