// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.corruption;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.etcd.CorruptReport;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.HashChecks;
import io.jangada.server.internal.apply.HashTally;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a member's data with the other members' before it serves clients. All members hash their state after the same log entry, so this
 * member must first catch up. The check raises no alarm: the member itself decides from the result. Server loop.
 */
final class InitialCheck {
    /** The result of the check. */
    enum Outcome {
        /** A majority has the same data. */
        SAME,
        /** Other members have different data. */
        DIFFERENT,
        /** Too few members answered in time. The member may serve, as in etcd. */
        UNKNOWN
    }

    private static final Logger LOGGER = LoggerFactory.getLogger(InitialCheck.class);
    /** The time for answers: hashing a large state takes a while. */
    private static final Duration ANSWERS_WAIT = Duration.ofSeconds(30);
    /**
     * The time between two requests for hashes: a member that has just started, or has lost its
     * leader, may have missed the first one.
     */
    private static final Duration AGAIN = ANSWERS_WAIT.dividedBy(3);

    private final LocalMember member;
    private final Consumer<Outcome> end;
    private final Set<Long> checks = new TreeSet<>();
    private boolean ended;

    /**
     * A check that does not run yet.
     *
     * @param end gets the result; the loop calls it once
     */
    InitialCheck(LocalMember member, Consumer<Outcome> end) {
        this.member = member;
        this.end = end;
    }

    /** Starts the check; any thread. */
    void start() {
        LOGGER.info("starting initial corruption check");
        /*
         * If the member asked before it had caught up, its request could come back inside a
         * snapshot, and get no answer.
         */
        member.readIndex(() -> member.loop().execute(this::ask),
                _ -> member.loop().execute(this::notAsked));
    }

    private void ask() {
        CorruptCheck asked = CorruptCheck.newBuilder().setWithoutAlarm(true).build();
        member.propose(Caller.MEMBER,
                InternalRaftRequest.newBuilder().setCorruptCheck(asked).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        long index = ((CorruptReport) response).getCheck();
                        member.loop().execute(() -> began(index));
                    }

                    @Override
                    public void failed(EtcdError error) {
                        member.loop().execute(InitialCheck.this::notAsked);
                    }
                });
    }

    private void began(long check) {
        if (checks.isEmpty()) {
            member.loop().schedule(this::timeUp, ANSWERS_WAIT.toNanos());
        }
        checks.add(check);
        member.loop().schedule(this::askAgain, AGAIN.toNanos());
        reported(check);
    }

    private void notAsked() {
        if (checks.isEmpty()) {
            conclude(Outcome.UNKNOWN);
        }
    }

    private void askAgain() {
        if (!ended) {
            ask();
        }
    }

    /** A member has reported its hash for {@code check}. */
    void reported(long check) {
        if (!checks.contains(check) || ended) {
            return;
        }
        HashTally tally = tally(check);
        if (tally.differing().contains(member.memberId()) || tally.isSplit()) {
            conclude(Outcome.DIFFERENT);
        } else if (tally.agreeing().contains(member.memberId())) {
            conclude(Outcome.SAME);
        }
    }

    private void timeUp() {
        if (!ended) {
            conclude(checks.stream().anyMatch(check -> tally(check).hasDifferences())
                    ? Outcome.DIFFERENT
                    : Outcome.UNKNOWN);
        }
    }

    private HashTally tally(long check) {
        List<CorruptReport> reports;
        try (ReadView view = member.store().view()) {
            reports = HashChecks.reports(view, check);
        }
        return HashTally.of(CorruptCheck.Subject.STATE, reports,
                Set.copyOf(member.status().confState().voters()));
    }

    private void conclude(Outcome outcome) {
        if (ended) {
            return;
        }
        ended = true;
        switch (outcome) {
            case SAME -> LOGGER.info("initial corruption checking passed; no corruption");
            case UNKNOWN ->
                LOGGER.warn("initial corruption check: too few members responded in time, so this"
                        + " member starts without the check");
            case DIFFERENT -> LOGGER.error("found data inconsistency with peers");
        }
        end.accept(outcome);
    }
}
