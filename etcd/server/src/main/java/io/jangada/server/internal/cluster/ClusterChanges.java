// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Changes the membership, on the leader. A new voter starts as a learner, and votes once it has the log: see {@link IntendedVoters}. So a
 * new member that is never started, or started wrongly, does not cost the quorum. Thread-safe; loops call the answers, which must not
 * block.
 */
public final class ClusterChanges {
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private final LocalMember member;
    private final LongPredicate connected;
    private final ClusterRules rules;

    /** Receives the outcome of a change. One of the methods is called, once. */
    public interface Answer {
        /**
         * The change is complete.
         *
         * @param members after the change
         */
        void done(List<Member> members);

        /** The change was refused, or its outcome is unknown: {@code error} says which. */
        void failed(EtcdError error);
    }

    /**
     * Changes the membership through {@code member}.
     *
     * @param connected whether this member has a connection to another one
     */
    public ClusterChanges(LocalMember member, LongPredicate connected) {
        this.member = member;
        this.connected = id -> id == member.memberId() || connected.test(id);
        this.rules = new ClusterRules(member.config().strictReconfigCheck(),
                member.config().maxLearners());
    }

    /**
     * Makes {@code change} if this member leads. Otherwise it changes nothing and answers {@link EtcdError#NOT_LEADER}. While another
     * change is in progress, it waits, up to the request timeout.
     */
    public void make(ClusterChange change, Answer answer) {
        attempt(change, answer, member.nanos() + member.config().requestTimeout().toNanos());
    }

    private void attempt(ClusterChange change, Answer answer, long deadlineNanos) {
        if (!member.status().isLeader()) {
            answer.failed(EtcdError.NOT_LEADER);
            return;
        }
        /* After this read, this member has applied all changes of earlier leaders. */
        member.readIndex(() -> member.loop().execute(() -> check(change, answer, deadlineNanos)),
                answer::failed);
    }

    private void check(ClusterChange change, Answer answer, long deadlineNanos) {
        Optional<EtcdError> refusal = change instanceof ClusterChange.Add && wasRemoved(change.id())
                ? Optional.of(EtcdError.MEMBER_NOT_FOUND) // etcd: ErrIDRemoved
                : rules.refusal(change, members(), connected);
        if (refusal.isPresent()) {
            answer.failed(refusal.get());
            return;
        }
        if (rules.isStrict() && change.equals(new ClusterChange.Remove(member.memberId()))) {
            handOver(change, answer, deadlineNanos);
            return;
        }
        var _ = begin(change).whenComplete((result, failure) -> {
            if (failure != null) {
                answer.failed(EtcdError.STOPPED);
                return;
            }
            switch (result) {
                case ChangeResult.Done _ -> answer.done(members());
                case ChangeResult.Unknown unknown ->
                    answer.failed(unknown.cause() == UnknownCause.STOPPED
                            ? EtcdError.STOPPED
                            : EtcdError.TIMEOUT);
                case ChangeResult.Refused refused ->
                    refused(refused.reason(), change, answer, deadlineNanos);
            }
        });
    }

    /* A leader that removes itself might not learn that the removal is committed, and could not answer. So it transfers the leadership
     * first, and its successor removes it. */
    private void handOver(ClusterChange change, Answer answer, long deadlineNanos) {
        var _ = GroupInternals.of(member.node()).handOver().thenAcceptAsync(isPossible -> {
            RaftStatus status = member.node().status();
            if (status.stopped()) {
                answer.failed(EtcdError.STOPPED);
            } else if (!status.isLeader()) {
                answer.failed(EtcdError.NOT_LEADER);
            } else if (isPossible) {
                refused(ChangeRefusal.LEADS, change, answer, deadlineNanos);
            } else {
                answer.failed(EtcdError.UNHEALTHY);
            }
        }, member.loop());
    }

    private boolean wasRemoved(long id) {
        try (ReadView view = member.store().view()) {
            return Members.removed(view).contains(id);
        }
    }

    private List<Member> members() {
        try (ReadView view = member.store().view()) {
            return Members.all(view);
        }
    }

    private CompletableFuture<ChangeResult> begin(ClusterChange change) {
        Membership membership = member.node().membership();
        return switch (change) {
            case ClusterChange.Add(long id, PeerUrls urls, boolean isLearner) -> membership
                    .addLearner(new io.jangada.raftnode.Member(id, urls.addresses()),
                            attachment(id, urls, isLearner));
            case ClusterChange.Remove(long id) -> rules.isStrict()
                    ? membership.remove(id)
                    : GroupInternals.of(member.node()).removeUnchecked(id);
            case ClusterChange.Update(long id, PeerUrls urls) -> membership.update(
                    new io.jangada.raftnode.Member(id, urls.addresses()),
                    attachment(id, urls, false));
            case ClusterChange.Promote(long id) -> promote(id);
        };
    }

    /* Refuses to promote a learner that is far behind, as etcd does. If the call waited instead, it might promote the learner after its
     * client has given up, and a repeated call would fail. A member that no longer leads has no progress to check, so the new
     * leader must get the request. */
    private CompletableFuture<ChangeResult> promote(long id) {
        return member.node().coreStatus()
                .thenCompose(core -> connected.test(id) && isNear(id, core)
                        ? member.node().membership().promote(id)
                        : CompletableFuture.completedFuture(new ChangeResult.Refused(
                                core.progress().isEmpty()
                                        ? ChangeRefusal.NOT_LEADER
                                        : ChangeRefusal.NOT_CAUGHT_UP,
                                member.memberId(),
                                "member " + Long.toHexString(id)
                                        + " cannot be promoted until it is connected and"
                                        + " has caught up with the leader")));
    }

    /** Whether {@code id} has nine tenths of the leader's log (etcd: isLearnerReady). */
    private static boolean isNear(long id, Status leader) {
        Progress progress = leader.progress().get(id);
        return progress != null && progress.match() > 0
                && progress.match() >= leader.basic().hardState().commit() / 10 * 9;
    }

    private static Bytes attachment(long id, PeerUrls urls, boolean isLearner) {
        return Bytes.wrap(Member.newBuilder().setID(id).setRaftAttributes(RaftAttributes
                .newBuilder().addAllPeerUrls(urls.texts()).setIsLearner(isLearner)).build()
                .toByteArray());
    }

    private void refused(ChangeRefusal reason, ClusterChange change, Answer answer,
            long deadlineNanos) {
        EtcdError error = switch (reason) {
            case NOT_LEADER -> EtcdError.NOT_LEADER;
            case UNKNOWN_MEMBER -> EtcdError.MEMBER_NOT_FOUND;
            case ALREADY_THERE -> change instanceof ClusterChange.Promote
                    ? EtcdError.MEMBER_NOT_LEARNER
                    : EtcdError.MEMBER_EXISTS;
            case WOULD_LOSE_QUORUM -> EtcdError.UNHEALTHY;
            case NOT_CAUGHT_UP -> EtcdError.LEARNER_NOT_READY;
            case LEADS, CHANGE_IN_PROGRESS, NOT_TAKEN -> EtcdError.TIMEOUT;
            case STOPPED -> EtcdError.STOPPED;
        };
        boolean waits = error == EtcdError.TIMEOUT && member.nanos() - deadlineNanos < 0;
        if (waits) {
            member.loop().schedule(() -> attempt(change, answer, deadlineNanos), RETRY_NANOS);
        } else {
            answer.failed(error);
        }
    }
}
