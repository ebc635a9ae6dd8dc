// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The receiver of a set of files, with content that a faulty peer might send, and with a disk that fails. */
class FilesReceiverTest {
    private static final Path DIRECTORY = Path.of("/snap");
    private static final AppliedState AT = new AppliedState(new EntryId(2, 9),
            ConfState.ofVoters(List.of(1L)));
    /** The check value of CRC-32C belongs to these digits. */
    private static final Bytes DIGITS = Bytes.utf8("123456789");
    private static final List<Manifest.Item> FILES = List.of(empty("000007.log"),
            new Manifest.Item("MANIFEST-000005", 9, 0xe3069283), empty("z"));

    private final MemoryDisk disk = new MemoryDisk();
    private final FileSets sets = new FileSets(disk, DIRECTORY.resolve("1.files"), 7, 1,
            Runnable::run, 0, null);

    @Test
    void aTransferMayBreakAfterEachByte() throws IOException {
        byte[] content = content(FILES);
        Receiver receiver = new FilesReceiver(sets, AT, 1L + content.length);
        for (int at = 0; at < content.length; at++) {
            assertThat(receiver.bytes()).isEqualTo(1L + at);
            receiver.write(ByteBuffer.wrap(content, at, 1));
            receiver.suspend();
            assertThat(disk.openFiles()).isZero();
            receiver.resume();
        }
        Path directory = ((ReceivedFiles) receiver.commit()).directory();

        disk.restart(Tear.LOSE_ALL);
        assertThat(disk.list(directory)).containsExactly("000007.log", "MANIFEST-000005", "z");
        assertThat(sets.checksum(directory.resolve("MANIFEST-000005"), _ -> {}).getValue())
                .isEqualTo(0xe3069283L);
    }

    @Test
    void aSetMayBeEmpty() throws IOException {
        assertThat(receive(new Manifest(7, 1, AT, List.of()).encode().toByteArray()).at())
                .isEqualTo(AT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../wal", "/state", "a/b", "a\\b", "c:d", "a\nb", "a\0",
        "é", "a.", "NUL", "com1.sst"})
    void onlyPlainNamesAreAccepted(String name) throws IOException {
        assertRefused(content(List.of(empty(name))), "file name");
        assertThat(disk.operations()).isZero();
    }

    @Test
    void theManifestHasLimits() throws IOException {
        Manifest.checkName("n".repeat(128));
        Manifest.checkCount(65_536);
        assertRefused(content(List.of(empty("n".repeat(129)))), "129 characters; the limit is 128");
        assertRefused(content(Collections.nCopies(65_537, empty("a"))),
                "65537 files; the limit is 65536");
        assertRefused(content(List.of(empty("a"), empty("a"))), "a twice");
        assertRefused(content(List.of(new Manifest.Item("a", -1, 0))), "has -1 bytes");
        assertRefused(new byte[]{127, 0, 0, 0}, "must have between 9 and 10485760");
    }

    @Test
    void theManifestMustMatchTheOffer() throws IOException {
        for (Manifest other : List.of(new Manifest(8, 1, AT, List.of()),
                new Manifest(7, 2, AT, List.of()),
                new Manifest(7, 1, AppliedState.NONE, List.of()), new Manifest(7, 1, AT, FILES))) {
            assertRefused(other.encode().toByteArray(), "but the sender announced");
        }
    }

    @Test
    void eachDamagedByteIsFound() throws IOException {
        for (int at = 0; at < content(FILES).length; at++) {
            byte[] content = content(FILES);
            content[at] ^= 1;
            assertRefused(content, "snapshot");
        }
    }

    @Test
    void aFailedForceIsNotRepeated() throws IOException {
        byte[] content = content(FILES);
        Receiver receiver = new FilesReceiver(sets, AT, 1L + content.length);
        disk.failForces(1);

        assertThatThrownBy(() -> receiver.write(ByteBuffer.wrap(content)))
                .isInstanceOf(IOException.class);

        assertThatThrownBy(receiver::suspend).hasMessageContaining("could not be written");
    }

    private void assertRefused(byte[] content, String words) throws IOException {
        assertThatThrownBy(() -> receive(content)).isInstanceOf(InvalidFilesException.class)
                .hasMessageContaining(words);
        assertThat(disk.listDirectories(DIRECTORY)).isEmpty();
        assertThat(disk.openFiles()).isZero();
    }

    private ReceivedSnapshot receive(byte[] content) throws IOException {
        Receiver receiver = new FilesReceiver(sets, AT, 1L + content.length);
        try {
            receiver.write(ByteBuffer.wrap(content));
            return receiver.commit();
        } catch (IOException e) {
            receiver.abort();
            throw e;
        }
    }

    private static byte[] content(List<Manifest.Item> files) throws IOException {
        Bytes head = new Manifest(7, 1, AT, files).encode();
        byte[] content = Arrays.copyOf(head.toByteArray(), head.size() + DIGITS.size());
        DIGITS.copyTo(content, head.size());
        return content;
    }

    private static Manifest.Item empty(String name) {
        return new Manifest.Item(name, 0, 0);
    }
}
