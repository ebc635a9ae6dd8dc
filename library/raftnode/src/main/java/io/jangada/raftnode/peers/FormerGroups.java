// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.disk.Disk;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The last members of the groups that have moved away from this host. A member that was removed while it was down may know no other
 * host, so it must learn of its removal here. Without the file, it only does not learn that. Thread-safe: one lock, not held while the file
 * is written.
 */
public final class FormerGroups {
    /** A further group replaces the oldest. So many groups of 20 members fit into the 1 MiB that release 0.7.0 reads. */
    static final int COUNT_MAX = 5_000;
    private static final int VERSION = 1;

    /** A group had these members at the index of {@code at}. Its term tells the generation. */
    public record LastMembers(long group, EntryId at, Set<Long> members) {
        public LastMembers {
            members = Set.copyOf(members);
        }

        /** Whether {@code peer} was removed. If it has committed {@code log}, it was a member up to there. */
        public boolean haveRemoved(long peer, EntryId log) {
            return !members.contains(peer) && log.index() > 0 && log.index() < at.index()
                    && Generations.range(log.term()) == Generations.range(at.term());
        }
    }

    private final long memberId;
    private final AddressFile file;
    private final Executor fileWork;
    private final SequencedMap<Long, LastMembers> groups = new LinkedHashMap<>();

    /** Reads the file in {@code directory}. */
    public FormerGroups(long memberId, Disk disk, Path directory, Executor fileWork) {
        this.memberId = memberId;
        this.fileWork = fileWork;
        file = AddressFile.ofFormerGroups(disk, directory);
        decode(new FieldReader(file.content())).forEach(last -> groups.put(last.group(), last));
    }

    private List<LastMembers> decode(FieldReader in) {
        try {
            return in.hasMore() && in.int32() == VERSION && in.int64() == memberId
                    ? in.list(COUNT_MAX,
                            () -> new LastMembers(in.int64(), in.entryId(),
                                    in.set(Integer.MAX_VALUE, in::int64)))
                    : List.of();
        } catch (MalformedFieldException _) {
            return List.of();
        }
    }

    public synchronized void add(LastMembers last) {
        groups.putLast(last.group(), last);
        if (groups.size() > COUNT_MAX) {
            groups.pollFirstEntry();
        }
        if (file.changed()) {
            fileWork.execute(() -> file.flush(this::encode));
        }
    }

    public synchronized List<LastMembers> all() {
        return List.copyOf(groups.values());
    }

    private Bytes encode() {
        FieldWriter out = new FieldWriter().int32(VERSION).int64(memberId);
        return out.list(all(),
                last -> out.int64(last.group()).entryId(last.at()).set(last.members(), out::int64))
                .toBytes();
    }
}
