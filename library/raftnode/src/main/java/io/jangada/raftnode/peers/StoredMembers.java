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
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the disk tells about the members of groups that do not run: who they are, and whether this member votes alone. Immutable.
 * The public methods block.
 *
 * @param directory the directory of the address files
 */
public record StoredMembers(Peers peers, Disk disk, Path directory) {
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
        } catch (IOException _) {
            return false;
        }
    }

    /** The IDs of the members of a stored group, whose log begins with {@code marked}. The book has their addresses afterwards. */
    public Set<Long> read(long group, ConfState marked) {
        List<Member> written = file(group).read();
        peers.learn(written, AddressBook.Age.UNKNOWN);
        return written.isEmpty()
                ? AppliedMembership.ids(marked)
                : written.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Records that {@code group} was discarded. Its log is no longer needed, even if this member was its only voter. */
    public void discarded(long group) {
        AddressFile file = file(group);
        if (file.isOfOnlyVoter()) {
            file.write(MemberAddresses.encode(file.read()));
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
        peers.book().save();
    }
}
