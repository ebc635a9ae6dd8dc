// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member's log has a different entry at the index that its state has reached. */
@Tag("slow")
class OtherHistoryTest {
    private final Path home;

    OtherHistoryTest(@TempDir Path home) {
        this.home = home;
    }

    /* After a save, only the log's mark has the term of that entry. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void startIsRefusedUntilTheRightLogIsBack(int count, boolean isCompacted) throws IOException {
        try (DirectoryGroup own = group("own", count);
                DirectoryGroup other = group("other", count)) {
            own.leader();
            own.pass(3);
            own.peers.forEach(Peer::stop);
            for (Peer peer : own.peers) {
                peer.open().start();
            }
            own.write("own");
            own.pass(3);
            Peer member = own.peers.get(0);
            member.save();
            Peer twin = other.peers.get(0);
            while (twin.node().status().applied() < member.node().status().applied()) {
                other.write("other");
                other.pass(3);
            }
            if (isCompacted) {
                twin.save();
            }
            other.write("later");
            swapLogs(member, twin);

            assertThatThrownBy(member.open()::start).isInstanceOf(IOException.class)
                    .hasMessageContaining("different histories");

            swapLogs(member, twin);
            member.open().start();
            own.write("again");
            own.assertAllHave("own", "again");
        }
    }

    private DirectoryGroup group(String name, int count) throws IOException {
        return new DirectoryGroup(Files.createDirectory(home.resolve(name)), count, FileDisk::new);
    }

    private void swapLogs(Peer one, Peer other) throws IOException {
        one.stop();
        other.stop();
        Path aside = Files.move(one.directory().resolve("wal"), home.resolve("aside"));
        Files.move(other.directory().resolve("wal"), one.directory().resolve("wal"));
        Files.move(aside, other.directory().resolve("wal"));
    }
}
