// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.server.OneMember;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.files.FileFaults;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first release kept no copy of the identity, and no reserve for the database. A start adds both. The log has tests of its own. */
class OldDirectoryTest {
    private record Upgrade() implements FileFaults.Job {
        @Override
        public void prepare(Path folder) throws Exception {
            EtcdFiles.TOGETHER.extract(folder);
            OneMember.start(folder.resolve("data")).close();
            DirectoryMove.delete(folder.resolve("data/member.etcd"));
            Files.delete(folder.resolve("data/member/identity.copy"));
            for (Path file : DirectoryMove.contents(folder.resolve("data/member/db"))) {
                if (DirectoryMove.name(file).startsWith("reserve-")) {
                    Files.delete(file);
                }
            }
        }

        @Override
        public void run(Path folder) throws Exception {
            Path data = folder.resolve("data");
            DataDirectory.open(data, () -> {
                throw new AssertionError("the directory counts as new");
            }).close();
            try (MvccStore store = MvccStore
                    .open(RocksBackend.open(data.resolve("member/db"), RocksLimits.DEFAULT))) {
                assertThat(store.revision()).as("the stored revision").isGreaterThan(1);
            }
        }

        @Override
        public void check(Path folder) throws Exception {
            try (OneMember member = OneMember.start(folder.resolve("data"))) {
                EtcdFiles.assertServes(member, 12);
            }
            assertThat(folder.resolve("data/member/identity.copy"))
                    .hasSameBinaryContentAs(folder.resolve("data/member/identity"));
            assertThat(folder.resolve("data/member/db/reserve-7")).isNotEmptyFile();
        }
    }

    @Tag("thorough")
    @Test
    void nextStartFinishesAfterACrashOrFailureAtAnyCall(@TempDir Path folder) throws Exception {
        new FileFaults(new Upgrade(), folder).sampled().interruptEachCall();
    }
}
