// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the disk tells about the members of groups that do not run: who they are, and whether this member votes alone. Thread-safe: one
 * lock, not held while a file is written. The public methods block.
 */
public final class StoredMembers {
    private final Peers peers;
    private final Disk disk;
    private final Path directory;
    private final Set<Long> onlyVoterIn = new HashSet<>();

    /** @param directory the directory of the address files */
    public StoredMembers(Peers peers, Disk disk, Path directory) {
        this.peers = peers;
        this.disk = disk;
        this.directory = directory;
    }

    AddressFile file(long group) {
        return new AddressFile(disk, directory, group);
    }

    /** Whether {@code group} had other members when its addresses were written last. */
    public boolean hadOthers(long group) {
        return file(group).read().stream().anyMatch(one -> one.id() != peers.memberId());
    }

    /** Whether the disk shows that this member is the only voter of a stored group. Only the file tells of removals after the log's mark. */
    public boolean votesAlone(StoredGroup log) {
        List<Long> written = file(log.group()).read().stream().map(Member::id).toList();
        try {
            return OnlyVoter.is(peers.memberId(), ConfState.ofVoters(written))
                    || OnlyVoter.isByLog(peers.memberId(), log);
        } catch (IOException noProof) {
            return false;
        }
    }

    /** The IDs of the members of a stored group, whose log begins with {@code marked}. The book has their addresses afterwards. */
    public Set<Long> read(long group, ConfState marked) {
        List<Member> written = file(group).read();
        peers.book().recall(written);
        return written.isEmpty()
                ? AppliedMembership.ids(marked)
                : written.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Records the voters of {@code group}, and returns whether this member is the only one. */
    synchronized boolean voters(long group, ConfState confState) {
        if (OnlyVoter.is(peers.memberId(), confState)) {
            onlyVoterIn.add(group);
            peers.book().onlyVoter(true);
            return true;
        }
        onlyVoterIn.remove(group);
        if (onlyVoterIn.isEmpty() && peers.knowsAllGroups()) {
            peers.book().onlyVoter(false);
        }
        return false;
    }

    /** Records that {@code group} was discarded. Its log is no longer needed, even if this member was its only voter. */
    public void discarded(long group) {
        AddressFile file = file(group);
        if (file.isOfOnlyVoter()) {
            List<Member> members = file.read();
            file.write(() -> MemberAddresses.encode(members));
        }
        forget(group);
    }

    /** Records that {@code group} was destroyed, and deletes its file. */
    public void destroyed(long group) throws IOException {
        file(group).delete();
        forget(group);
    }

    private void forget(long group) {
        peers.forgetGroup(group);
        voters(group, ConfState.EMPTY);
        peers.book().save();
    }
}
