// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.state.Group;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** The file into which a member exports a group. Immutable. */
public record ExportTarget(Group group, long clusterId, Disk disk, Path file) {
    LogTail write(LogTail logged, StateWriter state, BooleanSupplier isCancelled)
            throws IOException {
        LogTail tail = logged.skipping(group.config(), group.skipped()::standIn);
        new ExportFile(disk, file).write(
                new ExportFile.Head(clusterId, group.id(), tail), state,
                isCancelled);
        return tail;
    }

    /** Describes an export with {@code tail}, of a member that knows the entries up to {@code commit} to be committed. */
    GroupExport summary(LogTail tail, long commit) {
        return new GroupExport(tail.last(), tail.uncommittedCount(commit),
                group.history().id().number());
    }

    public IllegalStateException refusal(Object why) {
        return new IllegalStateException("member " + Long.toHexString(group.memberId())
                + " cannot export group " + group.id() + ": " + why);
    }
}
