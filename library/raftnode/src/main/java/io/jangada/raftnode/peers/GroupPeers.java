// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.peers.AddressBook.Age;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Passes the members of one group and their addresses to the {@link Peers}, and to the group's file. Belongs
 * to the node loop, unless a method says otherwise.
 */
public final class GroupPeers {
    private final long group;
    private final Peers peers;
    private final Executor fileWork;
    private final AddressFile file;
    /** Whether the group's file says that this member is the only voter, as earlier releases wrote it. */
    private boolean hasOldAttachment;
    private long storedCommit;

    /** Written by the network's threads once for each log, read by the node loop. */
    private volatile long firstLeadersCommit;
    /** Written by the node loop, read by all. */
    private volatile ConfState confState = ConfState.EMPTY;

    public GroupPeers(long group, Peers peers, StoredMembers stored, Executor fileWork) {
        this.group = group;
        this.peers = peers;
        this.fileWork = fileWork;
        file = stored.file(group);
    }

    /**
     * For the thread that starts the group. Reads the disk.
     *
     * @param members those of {@code applied}; if it has none, those of the configuration
     */
    public void start(ConfState applied, Set<Long> members, long commit) {
        confState = applied;
        storedCommit = commit;
        List<Member> written = file.read();
        hasOldAttachment = !written.isEmpty() && file.isOfOnlyVoter();
        written.forEach(one -> peers.add(one.id())); // The book keeps them while the group applies its log.
        peers.learn(written, Age.UNKNOWN);
        peers.start(group, members, applied);
        maybeDropOldAttachment();
    }

    /** Notes a leader's commit index. The first one tells which changes this member has missed while it was down. The network's threads. */
    public void leaderCommitted(long commit) {
        if (firstLeadersCommit == 0) {
            firstLeadersCommit = commit;
        }
    }

    /** Forgets how far the log has come, because a repair has given it up. */
    public void logCleared() {
        storedCommit = 0;
        firstLeadersCommit = 0;
    }

    /** Whether the group has committed the entry at {@code index} since this member's start. */
    public boolean isNews(long index) {
        return index > Math.max(storedCommit, firstLeadersCommit);
    }

    /** Records a new membership, which came with the addresses {@code told}. Returns the members that it has removed. */
    public Set<Long> changed(ConfState next, List<Member> told, boolean isNews) {
        Set<Long> before = present();
        confState = next;
        Set<Long> now = present();
        List<Member> ofMembers = told.stream().filter(one -> now.contains(one.id())).toList();
        if (before.isEmpty()) {
            peers.start(group, now, next);
        }
        peers.change(group, next, ofMembers, isNews ? Age.NEWEST : Age.UNKNOWN);
        maybeDropOldAttachment();
        if (!told.isEmpty() || !now.equals(before)) {
            save();
        }
        before.removeAll(now);
        return before;
    }

    /** Lets {@code removed} leave, unless the group has added them again. */
    public void release(Set<Long> removed) {
        removed.stream().filter(id -> !present().contains(id))
                .forEach(id -> peers.leave(group, id));
    }

    private void maybeDropOldAttachment() {
        if (hasOldAttachment && !OnlyVoter.is(peers.memberId(), confState)) {
            hasOldAttachment = false;
            save();
        }
    }

    private void save() {
        file.changed();
        fileWork.execute(this::flush);
    }

    /** Writes the group's file, if it lacks a change. For a thread that may block. */
    public void flush() {
        file.flush(() -> MemberAddresses.encode(roster()));
    }

    /** The present members, in a new sorted set. Thread-safe. */
    public Set<Long> present() {
        return AppliedMembership.ids(confState);
    }

    /** The present members with their addresses. Thread-safe. */
    public List<Member> roster() {
        return peers.book().members(present());
    }
}
