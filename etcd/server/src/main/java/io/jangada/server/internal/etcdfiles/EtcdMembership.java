// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.api.membership.Member;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongToIntFunction;

/**
 * The members of an etcd cluster, as the changes in its log make them. etcd checks a change only when it applies the entry, and then skips
 * an invalid one (etcd: ValidateConfigurationChange). Our members apply every change in their log. So this class makes etcd's checks. They
 * depend only on the entries before, so all members convert a change in the same way. Where the releases of etcd
 * {@linkplain KnownMembers differ}, the caller must supply the outcome. For one thread.
 */
final class EtcdMembership {
    private static final int TYPE = 2;
    private static final int NODE_ID = 3;
    private static final int CONTEXT = 4;

    private final Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    private final Set<Long> removed;
    private final Set<Long> updatedLearners;
    private final LongToIntFunction learnersMax;
    private final Outcomes outcomes;

    /** A change that takes effect, and the member that it names. Only a new member has a name: other entries may have changed it since. */
    record Change(ConfChangeType type, Member member) {}

    /** Decides the changes that only some releases of etcd accept. */
    @FunctionalInterface
    interface Outcomes {
        /** Whether etcd accepted the promotion or addition that gives {@code result}; empty if nothing shows it. */
        Optional<Boolean> isAccepted(Member result);
    }

    /** Begins with {@code known}. For the ID of a new learner, {@code learnersMax} gives the limit that etcd has checked. */
    EtcdMembership(KnownMembers known, LongToIntFunction learnersMax, Outcomes outcomes) {
        StoredCluster cluster = known.cluster();
        cluster.members().forEach(member -> members.put(member.getID(), member));
        this.removed = new HashSet<>(cluster.removed());
        this.updatedLearners = new HashSet<>(known.updatedLearners());
        this.learnersMax = learnersMax;
        this.outcomes = outcomes;
    }

    /** The members after the changes so far, by ascending unsigned ID. */
    List<Member> members() {
        return List.copyOf(members.values());
    }

    /** The state after the changes so far, which reach up to {@code applied}. */
    KnownMembers known(EntryId applied) {
        return new KnownMembers(new StoredCluster(members(), removed, applied), updatedLearners);
    }

    /** Sets the name and the client URLs of a member, unless it was removed. */
    void publish(ClusterMemberAttrSetRequest request) {
        members.computeIfPresent(request.getMemberID(), (_, member) -> member.toBuilder()
                .setMemberAttributes(request.getMemberAttributes()).build());
    }

    /** Applies a raftpb.ConfChange; empty if etcd skips it. */
    Optional<Change> apply(ByteString data) throws EntryRefusedException {
        Fields change = Fields.parse(data);
        long id = change.number(NODE_ID);
        long number = change.number(TYPE);
        List<ConfChangeType> types = List.of(ConfChangeType.values()); // In raftpb's order.
        if (number < 0 || number >= types.size()) {
            throw new EntryRefusedException(
                    "a membership change of unknown type " + number);
        }
        if (removed.contains(id)) {
            return Optional.empty();
        }
        ConfChangeType type = types.get((int) number);
        boolean isNew = !members.containsKey(id);
        Optional<Member> changed = switch (type) {
            case ADD_NODE, ADD_LEARNER_NODE -> {
                MemberJson context = MemberJson.parse(change.bytes(CONTEXT));
                yield context.isPromote() ? promote(id) : add(context.member(id));
            }
            case UPDATE_NODE -> update(MemberJson.parse(change.bytes(CONTEXT)).member(id));
            case REMOVE_NODE -> remove(id);
        };
        return changed.map(member -> new Change(type,
                isNew ? member : member.toBuilder().clearMemberAttributes().build()));
    }

    private Optional<Member> add(Member member) throws EntryRefusedException {
        if (members.containsKey(member.getID()) || sharesUrl(member)) {
            return Optional.empty();
        }
        long learners = members.values().stream().filter(EtcdMembership::isLearner).count();
        int limit = learnersMax.applyAsInt(member.getID());
        if (!isLearner(member) || learners < limit) {
            return put(member);
        }
        return learners - updatedLearners.size() < limit && isAccepted("an addition", member)
                ? put(member)
                : Optional.empty();
    }

    private Optional<Member> promote(long id) throws EntryRefusedException {
        Member member = members.get(id);
        if (member == null || !isLearner(member)) {
            return Optional.empty();
        }
        Member.Builder voter = member.toBuilder();
        voter.getRaftAttributesBuilder().setIsLearner(false);
        if (updatedLearners.contains(id) && !isAccepted("a promotion", voter.build())) {
            return Optional.empty();
        }
        updatedLearners.remove(id);
        return put(voter.build());
    }

    private boolean isAccepted(String change, Member result) throws EntryRefusedException {
        return outcomes.isAccepted(result).orElseThrow(() -> new EntryRefusedException(
                change + " of learner " + Long.toHexString(result.getID())
                        + " after a member update. The import cannot tell whether etcd"
                        + " accepted this change, because etcd releases differ"));
    }

    private Optional<Member> update(Member named) {
        Member member = members.get(named.getID());
        if (member == null || sharesUrl(named)) {
            return Optional.empty();
        }
        if (isLearner(member) && !isLearner(named)) {
            updatedLearners.add(member.getID());
        }
        Member.Builder moved = member.toBuilder();
        moved.getRaftAttributesBuilder().clearPeerUrls().addAllPeerUrls(urls(named));
        return put(moved.build());
    }

    private Optional<Member> remove(long id) throws EntryRefusedException {
        Member member = members.remove(id);
        if (member == null) {
            return Optional.empty();
        }
        if (members.values().stream().allMatch(EtcdMembership::isLearner)) {
            throw new EntryRefusedException("a removal of the last voter");
        }
        removed.add(id);
        updatedLearners.remove(id);
        return Optional.of(member);
    }

    private Optional<Member> put(Member member) {
        members.put(member.getID(), member);
        return Optional.of(member);
    }

    private boolean sharesUrl(Member member) {
        return members.values().stream().anyMatch(other -> other.getID() != member.getID()
                && !Collections.disjoint(urls(other), urls(member)));
    }

    private static List<String> urls(Member member) {
        return member.getRaftAttributes().getPeerUrlsList();
    }

    private static boolean isLearner(Member member) {
        return member.getRaftAttributes().getIsLearner();
    }
}
