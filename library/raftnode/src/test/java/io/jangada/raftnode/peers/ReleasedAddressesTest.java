// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The address files of a group and of an only voter's host. Release 0.7.0 reads these bytes, so they never change. */
class ReleasedAddressesTest {
    private static final byte[] OF_GROUP = HexFormat.of()
            .parseHex("4a4d41010000000100000000000000020000000100000001680000094c1a85cbad");
    private static final byte[] OF_HOST = HexFormat.of().parseHex(
            "4a4d41020000000100000000000000020000000100000001680000094c6f6e6c7920766f746572727ce624");
    private static final List<Member> MEMBERS = List.of(Member.of(2, "h:2380"));

    private final FileDisk disk = new FileDisk();

    @Test
    void writesTheReleasedFiles(@TempDir Path directory) {
        new AddressFile(disk, directory, 26).write(MemberAddresses.encode(MEMBERS));
        AddressFile.ofHost(disk, directory)
                .write(MemberAddresses.encode(MEMBERS, AddressFile.ONLY_VOTER));

        assertThat(directory.resolve("1a.peers")).hasBinaryContent(OF_GROUP);
        assertThat(directory.resolve("host.peers")).hasBinaryContent(OF_HOST);
    }

    @Test
    void readsTheReleasedFiles(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("1a.peers"), OF_GROUP);
        assertThat(new AddressFile(disk, directory, 26).read()).isEqualTo(MEMBERS);
        assertThat(AddressFile.anyOfOnlyVoter(disk, directory)).isFalse();

        Files.write(directory.resolve("host.peers"), OF_HOST);
        assertThat(AddressFile.ofHost(disk, directory).read()).isEqualTo(MEMBERS);
        assertThat(AddressFile.anyOfOnlyVoter(disk, directory)).isTrue();
    }
}
