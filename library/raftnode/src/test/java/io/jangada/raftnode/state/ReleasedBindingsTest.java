// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bindings in their file, in the log and in a snapshot. Release 0.6.0 has written these bytes, so they never change. */
class ReleasedBindingsTest {
    private static final String CONTENT = "000000010000000000000008000000000000000900000001000000000000000700000000000000020000000000000005"
            + "000000010000000000000001000000000000000300000000000000060000000000000006fffffffffffffffc010001";
    private static final String CHECKSUM = "08ea7889";
    /** Each of the file's two copies fills a sector. */
    private static final String HALF = CONTENT
            + "0".repeat(2 * 4_096 - CONTENT.length() - CHECKSUM.length()) + CHECKSUM;
    private static final EntryId OWN = new EntryId(2, 5);
    private static final Binding BINDING = new Binding(new EntryId(3, 6), 6, -4, true);

    @Test
    void writesTheReleasedFile(@TempDir Path directory) throws IOException {
        BindingsFile file = open(directory);
        file.put(7, OWN, Map.of(1L, BINDING));

        file.save(7);

        assertThat(directory.resolve("bindings")).hasBinaryContent(withFlags("0000"));
    }

    @Test
    void readsTheReleasedFile(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("bindings"), HexFormat.of().parseHex(HALF + HALF));

        assertThat(open(directory).get(7))
                .isEqualTo(new BindingsFile.Table(OWN, Map.of(1L, BINDING), false));
    }

    @Test
    void storedStrayMarkCountsUntilTheLogIsGivenUp(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("bindings"), withFlags("0100"));
        Bindings bindings = new Bindings(7, open(directory));
        bindings.keepOnly(1, BINDING);
        bindings.save();
        assertThat(new Bindings(7, open(directory)).keepsStrayMark(OWN)).isTrue();

        assertThat(bindings.keepsStrayMark(EntryId.ZERO)).isFalse();

        assertThat(new Bindings(7, open(directory)).isStray()).isFalse();
    }

    /** The released file with other marks: stray, and one that this release ignores. */
    private static byte[] withFlags(String flags) {
        ByteBuffer half = ByteBuffer.wrap(HexFormat.of().parseHex(HALF));
        half.put(CONTENT.length() / 2 - 2, HexFormat.of().parseHex(flags));
        int contentBytes = half.capacity() - Integer.BYTES;
        CRC32C checksum = new CRC32C();
        checksum.update(half.array(), 0, contentBytes);
        half.putInt(contentBytes, (int) checksum.getValue());
        return ByteBuffer.allocate(2 * half.capacity()).put(half.array()).put(half.array()).array();
    }

    @Test
    void aDemotionKeepsItsContext() {
        var context = RepairEntries.demotion(1, -4, true).context();

        assertThat(HexFormat.of().formatHex(context.toByteArray()))
                .isEqualTo("6a616e676164612d62696e643afffffffffffffffc01");
        assertThat(RepairEntries.apply(Binding.NONE, BINDING.at(), ConfChangeType.ADD_LEARNER_NODE,
                context)).isEqualTo(BINDING);
    }

    @Test
    void aSnapshotKeepsItsCarrier() {
        assertThat(Binding.carrier(Map.of(1L, BINDING))).isEqualTo(Member.of(-627603129067634688L,
                "000000010000000000000001000000000000000300000000000000060000000000000006fffffffffffffffc01:0"));
    }

    private static BindingsFile open(Path directory) throws IOException {
        return new BindingsFile(new FileDisk(), directory, new WalIdentity(8, 9));
    }
}
