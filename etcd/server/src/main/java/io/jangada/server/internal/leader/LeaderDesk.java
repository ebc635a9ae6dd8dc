// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.cluster.ClusterChange;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.cluster.PeerUrls;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Answers the questions that only the leader can answer, for clients of this member and for the other members. Before it answers, a leader
 * confirms that it still leads. It never asks another member: otherwise, two members that take each other for the leader could pass a
 * question back and forth. Thread-safe.
 */
public final class LeaderDesk {
    private final LocalMember member;
    private final LeaseKeeper leases;
    private final ClusterChanges changes;

    /** Answers for {@code member}. */
    public LeaderDesk(LocalMember member, LeaseKeeper leases, ClusterChanges changes) {
        this.member = member;
        this.leases = leases;
        this.changes = changes;
    }

    /** Answers another member. A loop calls {@code reply}, which must not block. */
    public void answerPeer(ServerQuestion.ForLeader question, Consumer<Bytes> reply) {
        answer(question, answer -> {
            Bytes encoded = answer.encode();
            /* The list of members may be too long for a message, if their URLs are. Then the asking member takes the list from its own
             * store. */
            reply.accept(encoded.size() > RaftHost.QUESTION_BYTES_MAX
                    ? new LeaderAnswer.Changed(List.of()).encode()
                    : encoded);
        });
    }

    /**
     * Answers {@code question} if this member leads, and otherwise with {@link LeaderAnswer.Again}. A loop calls {@code answer}, which must
     * not block.
     */
    void answer(ServerQuestion.ForLeader question, Consumer<LeaderAnswer> answer) {
        Runnable again = () -> answer.accept(new LeaderAnswer.Again());
        if (!member.status().isLeader()) {
            again.run();
            return;
        }
        switch (question) {
            case ServerQuestion.RenewLease(long lease) -> leases.renew(lease,
                    seconds -> answer.accept(new LeaderAnswer.Time(seconds)), again);
            case ServerQuestion.LeaseTimeLeft(long lease) -> member
                    .readIndex(() -> leases.remaining(lease,
                            nanos -> answer.accept(new LeaderAnswer.Time(nanos)), again),
                            _ -> again.run());
            case ServerQuestion.RemoveMember(long id) -> make(new ClusterChange.Remove(id), answer);
            case ServerQuestion.PromoteMember(long id) ->
                make(new ClusterChange.Promote(id), answer);
            case ServerQuestion.AddMember(Member added) -> makeWithUrls(added,
                    urls -> new ClusterChange.Add(added.getID(), urls,
                            added.getRaftAttributes().getIsLearner()),
                    answer);
            case ServerQuestion.UpdateMember(Member updated) -> makeWithUrls(updated,
                    urls -> new ClusterChange.Update(updated.getID(), urls), answer);
        }
    }

    private void makeWithUrls(Member changed, Function<PeerUrls, ClusterChange> change,
            Consumer<LeaderAnswer> answer) {
        PeerUrls urls;
        try {
            urls = PeerUrls.parse(changed.getRaftAttributes().getPeerUrlsList());
        } catch (RequestRejected invalid) {
            answer.accept(new LeaderAnswer.Failed(invalid.error()));
            return;
        }
        make(change.apply(urls), answer);
    }

    private void make(ClusterChange change, Consumer<LeaderAnswer> answer) {
        changes.make(change, new ClusterChanges.Answer() {
            @Override
            public void done(List<Member> members) {
                answer.accept(new LeaderAnswer.Changed(members));
            }

            @Override
            public void failed(EtcdError error) {
                answer.accept(error == EtcdError.NOT_LEADER
                        ? new LeaderAnswer.Again()
                        : new LeaderAnswer.Failed(error));
            }
        });
    }
}
