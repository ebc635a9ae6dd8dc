// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.jangada.raft.model.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * The content of etcd's write-ahead log. Terms, votes and indexes are etcd's.
 *
 * @param clusterId of the log's cluster
 * @param memberId of the log's member
 * @param term the latest one
 * @param vote the candidate that this member voted for in {@code term}; 0 for none
 * @param commit the last index that is known to be committed
 * @param snapshotIndex of the latest snapshot
 * @param entries the entries after the requested index; without a gap, unless the caller has filtered them
 */
public record EtcdLog(long clusterId, long memberId, long term, long vote, long commit,
        long snapshotIndex, List<Entry> entries) {
    public EtcdLog {
        entries = List.copyOf(entries);
    }

    /**
     * Reads the log in {@code directory} without changing it. Ignores an incomplete record at the end, which a crash left: the member never
     * acknowledged it.
     *
     * @param applied the index after which entries are wanted
     * @throws SnapshotRefusedException if there is no log, if it is damaged or begins too late, or if it lacks entries that are committed
     */
    public static EtcdLog read(Path directory, long applied) throws IOException {
        return read(directory, applied, _ -> true);
    }

    /** Reads the log like {@link #read(Path, long)}, but keeps only the entries that {@code filter} accepts. */
    public static EtcdLog read(Path directory, long applied, Predicate<Entry> filter)
            throws IOException {
        return new EtcdLogReader(applied, filter).read(directory);
    }

    /** Whether {@code name} is the name of a file in etcd's log. */
    public static boolean isFile(String name) {
        return EtcdLogReader.NAME.matcher(name).matches();
    }
}
