// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link HostFile} lists each file that a host has, in the right directory. */
@Tag("slow")
class HostFileTest {
    private final Set<HostFile> found = EnumSet.noneOf(HostFile.class);

    @Test
    void listsTheFilesAfterSnapshotsAndARepair() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        for (int i = 0; i < 20; i++) {
            hosts.write(1, 1, "a");
        }
        hosts.wipe(3);
        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));
        hosts.awaitVote(3, 1);

        for (long id = 1; id <= 3; id++) {
            visit(hosts.cluster.disk(id), Path.of("/member"), "");
        }

        assertThat(found).contains(HostFile.SEGMENT, HostFile.SEGMENT_RANGE, HostFile.MEMBER,
                HostFile.ANSWERS, HostFile.BINDINGS, HostFile.HISTORIES, HostFile.LOSS_MARK,
                HostFile.MARKER, HostFile.SNAPSHOT, HostFile.ADDRESSES, HostFile.AGREEMENT);
    }

    @Test
    void listsTheFilesOfADirectoryStateOnTheRealDisk(@TempDir Path home) throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();

            for (HostFile directory : List.of(HostFile.WAL, HostFile.SNAP, HostFile.PEERS)) {
                visit(only.disk, directory.in(only.directory()), directory + "/");
            }
        }

        assertThat(found).contains(HostFile.LOCK, HostFile.SAVES, HostFile.MANIFEST,
                HostFile.RECENT_SAVES);
    }

    /* A directory below that of a group has the application's files. */
    private void visit(Disk disk, Path directory, String prefix) throws IOException {
        List<String> directories = prefix.matches(".*/.*/")
                ? List.of()
                : disk.listDirectories(directory);
        List<String> names = new ArrayList<>(disk.list(directory));
        names.addAll(directories);
        for (String name : names) {
            List<HostFile> kinds = Stream.of(HostFile.values()).filter(kind -> (prefix + name)
                    .matches(kind.toString().replace(".", "\\.").replace("*", "[^/]+"))).toList();
            assertThat(kinds).as("the entries for %s", prefix + name).hasSize(1);
            found.addAll(kinds);
        }
        for (String name : directories) {
            visit(disk, directory.resolve(name), prefix + name + "/");
        }
    }
}
