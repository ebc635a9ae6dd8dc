// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.admission.Revocation;
import io.jangada.server.internal.admission.RevocationAdmission;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.member.LocalMember;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Lets the revocations of clients take turns with other writes, by the number of their keys. A revocation keeps its turn for all its
 * entries, so the end of its call does not interrupt it. Thread-safe.
 */
final class RevocationTurns {
    /** A revocation with more keys is an expensive write. */
    private static final int CHEAP_KEYS_MAX = 32;
    /** Revocations with this many keys in all fill a lane. Each counts as at most half of that, so it leaves room for others. */
    private static final int LANE_KEYS = 2_000;

    /** Counting needs a reader thread. One revocation at a time saves that, and passes as cheap. */
    private final AtomicBoolean hasUncounted = new AtomicBoolean();

    /** Revokes a lease for the caller that this thread serves. */
    void revoke(LeaseCall<?> call, LeaseRevokeRequest request, LocalMember.Answer answer) {
        Context context = Context.current();
        Consumer<Runnable> begin = endTurn -> context.run(
                () -> begin(call, request, new Ending(endTurn, answer)));
        if (!maybeBeginUncounted(call.ticket(), begin)) {
            call.read(Lane.SHORT_READS, view -> {
                int keys = RevocationAdmission.keyCount(view, request.getID(), LANE_KEYS / 2);
                Lane lane = keys > CHEAP_KEYS_MAX ? Lane.LARGE_WRITES : Lane.SMALL_WRITES;
                call.ticket().ask(lane, amount(call.ticket(), lane, keys), call.member().loop(),
                        turn -> begin.accept(turn::end));
            });
        }
    }

    private boolean maybeBeginUncounted(Ticket ticket, Consumer<Runnable> begin) {
        if (hasUncounted.getAndSet(true)) {
            return false;
        }
        Turn turn = ticket.maybeTake(Lane.SMALL_WRITES, amount(ticket, Lane.SMALL_WRITES, 1));
        if (turn == null) {
            hasUncounted.set(false);
            return false;
        }
        begin.accept(() -> {
            hasUncounted.set(false);
            turn.end();
        });
        return true;
    }

    private static long amount(Ticket ticket, Lane lane, int keys) {
        return Math.ceilDiv(ticket.capacity(lane), LANE_KEYS) * Math.max(1, keys);
    }

    private static void begin(LeaseCall<?> call, LeaseRevokeRequest request, Ending answer) {
        Unexpected.guarded(() -> Revocation.begin(call.member(), Caller.current(), request, answer), call.out()).run();
    }

    private record Ending(Runnable endTurn, LocalMember.Answer answer) implements LocalMember.Answer {
        @Override
        public void done(MessageLite response, long revision) {
            endTurn.run();
            answer.done(response, revision);
        }

        @Override
        public void failed(EtcdError error) {
            endTurn.run();
            answer.failed(error);
        }
    }
}
