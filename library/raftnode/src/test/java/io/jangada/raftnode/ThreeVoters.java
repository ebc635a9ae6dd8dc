// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;

/** Group 1 with the line "first", in virtual time. Member 2 leads the voters 1, 2 and 3. */
final class ThreeVoters {
    static final GroupConfig CONFIG = Hosts.config(1, GroupStart.NEW, 1, 2, 3);

    final Hosts hosts = new Hosts(3);
    private final Cluster cluster = hosts.cluster;

    ThreeVoters() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(2, 1);
        hosts.write(2, 1, "first");
        hosts.pause();
    }

    void addLearner(long id) throws IOException {
        hosts.open(id);
        hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
        hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(id)));
        hosts.pause();
    }

    /** Makes all members take a snapshot, and cut their logs. */
    void writeMany() {
        for (int i = 0; i < 30; i++) {
            hosts.write(2, 1, "line " + i);
        }
    }

    /** Returns the disk that the member had before. */
    MemoryDisk restartOn(long id, MemoryDisk disk) throws IOException {
        MemoryDisk before = cluster.disk(id);
        hosts.crash(id);
        cluster.disks.put(id, disk);
        start(id);
        return before;
    }

    void start(long id) throws IOException {
        hosts.open(id);
        hosts.start(id, CONFIG);
    }
}
