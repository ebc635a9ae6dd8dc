// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.kv.Revocation;
import io.jangada.server.internal.kv.RevocationAdmission;
import io.jangada.server.internal.kv.WaitingWrites;
import io.jangada.server.internal.kv.WriteCall;
import io.jangada.server.internal.kv.WriteCost;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets the revocations of clients take turns with other writes, by the number of their keys. A revocation keeps its turn for all its
 * entries, so the end of its call does not interrupt it. Thread-safe.
 *
 * <p>Counting the keys needs a reader thread. A revocation that comes alone saves that, and passes as cheap.
 */
public final class RevocationTurns {
    private final WaitingWrites waiting;
    /** The ticket of the last revocation that came alone. */
    private final AtomicReference<Ticket> uncounted = new AtomicReference<>(Ticket.UNSCHEDULED);
    /** The number of revocations that have their turn. */
    private final AtomicInteger runningCount = new AtomicInteger();

    public RevocationTurns(WaitingWrites waiting) {
        this.waiting = waiting;
    }

    public void revoke(ScheduledCall<?> call, LeaseRevokeRequest request,
            LocalMember.Answer answer) {
        InternalRaftRequest entry = InternalRaftRequest.newBuilder().setLeaseRevoke(request)
                .build();
        WriteCall write = new WriteCall(waiting, call, (context, _, result) -> {
            runningCount.incrementAndGet();
            Revocation.begin(call.member(), context, request,
                    new Running(runningCount, result));
        });
        if (comesAlone(call.ticket())) {
            write.propose(entry, WriteCost.ONE, answer);
            return;
        }
        ReaderTurn.ask(call, Lane.SHORT_READS, _ -> {
            try (ReadView view = call.member().store().view()) {
                write.propose(entry, RevocationAdmission.cost(view, request.getID()), answer);
            }
        });
    }

    private boolean comesAlone(Ticket ticket) {
        Ticket last = Objects.requireNonNull(uncounted.get());
        return (last.equals(Ticket.UNSCHEDULED) || last.isClosed()) && runningCount.get() == 0
                && uncounted.compareAndSet(last, ticket);
    }

    private record Running(AtomicInteger count,
            LocalMember.Answer answer) implements LocalMember.Answer {
        @Override
        public void done(MessageLite response, long revision) {
            count.decrementAndGet();
            answer.done(response, revision);
        }

        @Override
        public void failed(EtcdError error) {
            count.decrementAndGet();
            answer.failed(error);
        }
    }
}
