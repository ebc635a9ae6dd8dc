// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Membership;
import java.util.Optional;

/**
 * Updates the stored list of members after a change of membership. The change's attachment has the member's addresses, and whether it was added
 * as a learner. A member that lost its data becomes a learner until it has caught up; the list still shows it as a voter meanwhile.
 *
 * <p>A {@link ConfChange.V1} comes from the log of an imported etcd. etcd adds a voter in one step, and keeps the alarms of a removed
 * member. Stateless.
 */
final class MemberChanges {
    private MemberChanges() {}

    static void apply(ApplyBatch batch, ConfChange change, ConfState result) {
        Optional<Member> noted = noted(change);
        boolean isFromEtcd = change instanceof ConfChange.V1;
        for (ConfChangeSingle one : change.changes()) {
            long id = one.nodeId();
            Optional<Member> named = noted.filter(member -> member.getID() == id);
            switch (one.type()) {
                case ADD_LEARNER_NODE -> named.ifPresent(member -> Members.add(batch, member));
                case ADD_NODE -> {
                    if (isFromEtcd) {
                        named.ifPresent(member -> Members.add(batch, member));
                    }
                    Members.promote(batch, id);
                }
                case REMOVE_NODE -> {
                    if (!result.voters().contains(id) && !result.learners().contains(id)) {
                        Members.remove(batch, id);
                        if (!isFromEtcd) {
                            Members.lowerAll(batch, id);
                        }
                    }
                }
                case UPDATE_NODE -> named.ifPresent(member -> Members.move(batch, member));
            }
        }
    }

    /* All members ignore an invalid attachment in the same way. */
    private static Optional<Member> noted(ConfChange change) {
        Bytes attachment = Membership.note(change);
        if (attachment.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Member.parseFrom(attachment.asByteBuffer()));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }
}
