// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.leader.LeaderAnswer;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * The stream on which one client renews its leases. The leader answers each renewal. The stream ends after the last answer. At most
 * {@link #WINDOW} renewals are in the member at a time. Further ones wait in the client's own buffers, also while the client does not read the
 * answers.
 *
 * <p>One renewal of a stream goes to the leader at any load. Each further one at the same time needs memory from the scheduler. So a client
 * that floods the member puts only its share of renewals before those of others.
 *
 * <p>The server loop owns all state. It alone writes to the client, and only while the stream is open.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    private static final int WINDOW = 64;
    /**
     * The client counts as slow when so many bytes of answers wait for it. The limit is low because each short answer holds a buffer of 4
     * KiB.
     */
    private static final int READY_BYTES = 1_024;
    /** About the memory of a renewal on its way to the leader and back. */
    private static final int RENEWAL_BYTES = 1_024;

    private final LocalMember member;
    private final LeaderCalls leader;
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> out;
    private final Ticket ticket;
    /** The renewals that have not gone to the leader yet. */
    private final Queue<Runnable> waiting = new ArrayDeque<>(1);
    /** One turn for each open renewal but the first. */
    private final Queue<Turn> turns = new ArrayDeque<>(1);
    /** The number of renewals that have gone to the leader, and have no answer yet. */
    private int open;
    /** The number of answers for which the client has not yet been allowed to send another renewal. */
    private int renewalsDue;
    private boolean halfClosed;
    private boolean ended;

    /** Must be called while the call starts. */
    KeepAliveStream(LocalMember member, LeaderCalls leader, Ticket ticket,
            ServerCallStreamObserver<LeaseKeepAliveResponse> out) {
        this.member = member;
        this.leader = leader;
        this.out = out;
        this.ticket = ticket;
        out.setOnCancelHandler(() -> member.loop().execute(() -> ended = true));
        out.setOnReadyThreshold(READY_BYTES);
        out.setOnReadyHandler(() -> member.loop().execute(this::requestMore));
        out.disableAutoRequest();
        out.request(WINDOW);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        // Read before the renewal: by the time of its answer, the store may have applied a later revocation (etcd: leaseKeepAlive).
        long revision = member.store().revision();
        Runnable ask = () -> leader.ask(new ServerQuestion.RenewLease(request.getID()),
                answer -> renewed(request.getID(), revision, answer));
        member.loop().execute(() -> {
            waiting.add(ask);
            askLeader();
        });
    }

    private void askLeader() {
        while (!ended && !waiting.isEmpty()) {
            if (open > 0) {
                Turn turn = ticket.maybeTake(Lane.SMALL_RESPONSES, RENEWAL_BYTES);
                if (turn == null) {
                    return;
                }
                turns.add(turn);
            }
            open++;
            waiting.remove().run();
        }
    }

    @Override
    public void onError(Throwable canceled) {
        member.loop().execute(() -> ended = true);
    }

    @Override
    public void onCompleted() {
        member.loop().execute(() -> {
            halfClosed = true;
            completeIfDone();
        });
    }

    private void renewed(long id, long revision, LeaderAnswer answer) {
        switch (answer) {
            case LeaderAnswer.Time(OptionalLong seconds) -> answer(id, revision, seconds.orElse(0));
            case LeaderAnswer.Failed(EtcdError error) -> fail(error);
            case LeaderAnswer.Changed _ -> fail(EtcdError.TIMEOUT);
            case LeaderAnswer.Again _ -> fail(EtcdError.TIMEOUT);
        }
    }

    private void answer(long id, long revision, long seconds) {
        member.loop().execute(() -> {
            if (ended) {
                return;
            }
            open--;
            out.onNext(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(member.header(revision)).setID(id).setTTL(seconds)
                    .build());
            if (!turns.isEmpty()) {
                turns.remove().end();
            }
            askLeader();
            renewalsDue++;
            requestMore();
            completeIfDone();
        });
    }

    private void requestMore() {
        if (renewalsDue > 0 && !ended && out.isReady()) {
            out.request(renewalsDue);
            renewalsDue = 0;
        }
    }

    private void completeIfDone() {
        if (halfClosed && open == 0 && !ended) {
            ended = true;
            out.onCompleted();
        }
    }

    private void fail(EtcdError error) {
        member.loop().execute(() -> {
            if (!ended) {
                ended = true;
                out.onError(error.exception());
            }
        });
    }
}
