// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.log.LogTail;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of an export. Release 0.3.0 has written these bytes, so they never change. */
class ReleasedExportTest {
    private static final String RELEASED = "4a4e47444558505400000001fffffffffffffff900000000000000050000000000000002000000000000000900000002"
            + "000000000000000100000000000000020000000100000000000000030000000200000000000000010000000000000004"
            + "00000001000000000000000401000000030000000000000002000000000000000a000000000161000000000000000300"
            + "0000000000000b01000000000000000000000003000000000000000c0200000002626373746174657ca2817b";
    private static final AppliedState BASE = new AppliedState(new EntryId(2, 9),
            new ConfState(List.of(1L, 2L), List.of(3L), List.of(1L, 4L), List.of(4L), true));
    private static final ExportFile.Head HEAD = new ExportFile.Head(-7, 5, new LogTail(BASE,
            List.of(new Entry(2, 10, EntryType.NORMAL, Bytes.utf8("a")),
                    new Entry(3, 11, EntryType.CONF_CHANGE, Bytes.EMPTY),
                    new Entry(3, 12, EntryType.CONF_CHANGE_V2, Bytes.utf8("bc")))));
    private static final Bytes STATE = Bytes.utf8("state");

    @Test
    void readsTheReleasedBytes(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("export"), HexFormat.of().parseHex(RELEASED));

        List<Object> content = new ExportFile(new FileDisk(), file)
                .read((head, state) -> List.of(head, Bytes.wrap(state.readAllBytes())));

        assertThat(content).containsExactly(HEAD, STATE);
    }

    @Test
    void writesTheReleasedBytes(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("export");

        new ExportFile(new FileDisk(), file).write(HEAD, new State(), () -> false);

        assertThat(HexFormat.of().formatHex(Files.readAllBytes(file))).isEqualTo(RELEASED);
    }

    private static final class State implements StateSnapshot {
        @Override
        public AppliedState at() {
            return BASE;
        }

        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(STATE.toByteArray());
        }

        @Override
        public void close() {}
    }
}
