// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.wal.disk.MemoryDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tree from a faulty peer or file. Transfers and streams have the same manifest. */
class FileTreeTest {
    private static final Path DIRECTORY = Path.of("/save");

    private final MemoryDisk disk = new MemoryDisk();

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/x", "../x", "x", "state", "state/..", "state/../",
        "state/../../x", "state/./", "state//", "state//x", "state/a/b", "state/..\\x", "state/a\0",
        "state/a\nb", "state/\ud800"})
    void noPathLeavesTheDirectory(String name) {
        assertThatThrownBy(() -> unpack(stream(name, FileTree.STATE)))
                .hasMessageContaining("has the invalid path");
        assertThat(disk.operations()).isZero();
    }

    @Test
    void aTreeHasLimits() throws IOException {
        unpack(stream(FileTree.STATE, FileTree.STATE + "n".repeat(1_024)));
        assertThatThrownBy(() -> unpack(stream(FileTree.STATE, FileTree.STATE + "n".repeat(1_025))))
                .hasMessageContaining("1025 characters; the limit is 1024");
        String[] many = new String[11_000];
        Arrays.fill(many, "n".repeat(1_000));
        assertThatThrownBy(() -> stream(many)).hasMessageContaining("and 10485760");
    }

    @ParameterizedTest
    @ValueSource(strings = {"state/", "state/c", "unlisted"})
    void aLinkMustFollowItsFile(String original) throws IOException {
        byte[] encoded = new Manifest(0, 0, AppliedState.NONE,
                List.of(new Manifest.Item("state/", 0, 0),
                        new Manifest.Item("state/b", 0, 0, original),
                        new Manifest.Item("state/c", 0, 0)),
                true).encode().toByteArray();

        assertThatThrownBy(() -> unpack(encoded))
                .hasMessageContaining("a link must refer to an earlier file");
    }

    @Test
    void aRecoveryNeedsSpaceForEachNameOfAChangingFile(@TempDir Path state) throws IOException {
        int block = 4_096;
        Files.write(state.resolve("fixed"), new byte[block]);
        Manifest.Item changing = new Manifest.Item("state/a", block, 0);
        var tree = new FileTree(disk, state, List.of(changing, changing.linkedAs("state/b"),
                new Manifest.Item("state/fixed", block, 0)), false);

        SaveSpace space = SaveSpace.of(tree, Listing.of(state), file -> file.endsWith("fixed"));

        assertThat(space.toRecover()).as("a stream, its files, and one more copy")
                .isEqualTo(7L * block);
    }

    @Test
    void otherStreamsAreRefused() throws IOException {
        byte[] flat = new Manifest(0, 0, AppliedState.NONE, List.of()).encode().toByteArray();
        assertThatThrownBy(() -> unpack(flat))
                .hasMessageContaining("version 1, but this member expects version 2");
        for (byte[] other : List.of(new byte[0], Bytes.utf8("12345").toByteArray(), stream())) {
            assertThatThrownBy(() -> unpack(other))
                    .hasMessageContaining("not written by a DirectoryStateMachine");
        }
    }

    @Test
    void eachDamagedByteIsFound(@TempDir Path state) throws IOException {
        Files.writeString(state.resolve("file"), "content");
        var out = new ByteArrayOutputStream();
        TreeStream.writeDirectory(state, out);
        for (int at = 0; at < out.size(); at++) {
            byte[] damaged = out.toByteArray();
            damaged[at] ^= 1;
            assertThatThrownBy(() -> TreeStream.read(new ByteArrayInputStream(damaged),
                    new MemoryDisk(), DIRECTORY)).isInstanceOf(InvalidFilesException.class);
        }
    }

    private void unpack(byte[] stream) throws IOException {
        TreeStream.read(new ByteArrayInputStream(stream), disk, DIRECTORY);
    }

    private static byte[] stream(String... names) throws IOException {
        return new Manifest(0, 0, AppliedState.NONE,
                Stream.of(names).sorted().map(name -> new Manifest.Item(name, 0, 0)).toList(), true)
                .encode().toByteArray();
    }
}
