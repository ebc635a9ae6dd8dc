// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.Skips;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.state.SkippedEntries;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the {@link SkippedEntries} of each group with the peers'. Members that skip different entries have different states. */
final class PeerSkips {
    /** Users' log settings may name this logger. */
    private static final Logger LOGGER = System.getLogger(Introductions.class.getName());
    private static final String ADVICE = ". Give all members the same GroupConfig.skippedEntries. If the"
            + " misconfigured member has taken a snapshot in the meantime, also rebuild it: (1) Stop the group on"
            + " that member. (2) Check that the other members still commit writes. (3) Only if they do, discard"
            + " the group on that member, and start it with GroupStart.JOIN and an empty state";

    private final Groups<ReportedGroup> groups;
    private final GroupFilter skipping = new GroupFilter(
            group -> !group.skipped().skipped().isEmpty());
    private final Peers peers;

    PeerSkips(Groups<ReportedGroup> groups, Peers peers) {
        this.groups = groups;
        this.peers = peers;
    }

    void update(long id, @Nullable ReportedGroup group) {
        skipping.update(id, group);
    }

    /** The entries that this member has skipped, and the groups in which it has applied an entry that {@code peer} skipped. Any thread. */
    Skips ownFor(long peer) {
        Introduction last = peers.introduction(peer);
        Skips ofPeer = last == null ? Skips.NONE : last.skips();
        if (skipping.isEmpty() && ofPeer.isEmpty()) {
            return Skips.NONE;
        }
        Map<Long, Set<EntryId>> skipped = skipping.stream().limit(Skips.GROUPS_MAX)
                .collect(Collectors.toMap(ReportedGroup::id, group -> group.skipped().skipped()));
        Set<Long> disputed = namedIn(ofPeer)
                .filter(group -> group.skipped().hasAppliedAny(ofPeer.skippedIn(group.id())))
                .map(ReportedGroup::id).collect(Collectors.toSet());
        return new Skips(skipped, disputed);
    }

    private Stream<ReportedGroup> namedIn(Skips skips) {
        return Stream.concat(skips.skipped().keySet().stream(), skips.disputed().stream()).sorted()
                .distinct()
                .map(groups::get).filter(Objects::nonNull);
    }

    /** Stops each group in which too many peers differ from this member. Otherwise logs the first difference with {@code peer}. Node loop. */
    void compare(long peer, Skips ofPeer) {
        if (!ofPeer.isEmpty()) {
            namedIn(ofPeer).forEach(group -> compare(group, peer, ofPeer));
        }
    }

    private static void compare(ReportedGroup group, long peer, Skips ofPeer) {
        boolean hadDiffered = group.skipped().differs(peer);
        Optional<String> failure = group.skipped().compare(peer,
                ofPeer.disputed().contains(group.id()), ofPeer.skippedIn(group.id()),
                group.members().size());
        if (failure.isPresent()) {
            group.inbox().fail(new IllegalStateException("group " + group.id() + ": "
                    + failure.get() + ADVICE));
        } else if (!hadDiffered && group.skipped().differs(peer)) {
            LOGGER.log(group.group().level(Level.ERROR, "members skip different entries"),
                    "members differ in the entries that they skip" + group.group().logFields()
                            + " peer=" + Long.toHexString(peer) + ADVICE);
        }
    }
}
