// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The jars of 0.1.0 and 0.2.0 wrote the texts below. The earlier one wrote no copies. */
class TextCopiesTest {
    private static final String RELEASED_IDENTITY = """
            jangada-member 1
            1 2
            fffffffffffffffd https://b:2380 São Luís
            2 http://a:2380,http://a:7001 a
            363d6528
            """;
    private static final String RELEASED_REBUILD = """
            jangada-rebuild 1 state under way
            fffffffffffffffd https://b:2380
            2 http://a:2380,http://a:7001
            ce9deb3c
            """;
    private static final Map<Long, List<String>> URLS = Map.of(2L,
            List.of("http://a:2380", "http://a:7001"), -3L, List.of("https://b:2380"));
    private static final DataDirectory.Identity IDENTITY = new DataDirectory.Identity(1, 2, URLS,
            Map.of(2L, "a", -3L, "São Luís"));

    private final Path data;
    private final Path member;

    TextCopiesTest(@TempDir Path data) throws IOException {
        this.data = data;
        member = Files.createDirectory(data.resolve("member"));
    }

    @Test
    void writesTheBytesThatTheReleasesRead() throws Exception {
        DataDirectory.open(data, () -> IDENTITY).close();
        new Quarantine(member, member.resolve("wal")).record(Quarantine.Step.REBUILDS, URLS);

        assertBothHave("identity", RELEASED_IDENTITY);
        assertBothHave("rebuild", RELEASED_REBUILD);
    }

    @Test
    void readsReleasedFilesWithoutCopies() throws Exception {
        Files.writeString(member.resolve("identity"), RELEASED_IDENTITY);
        Files.writeString(member.resolve("rebuild"), RELEASED_REBUILD);

        assertThat(DataDirectory.read(data)).isEqualTo(IDENTITY);
        assertThat(Quarantine.recorded(member).peerUrls()).isEqualTo(URLS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "identity.copy"})
    void readsReleasedFilesIfOneIsCutOrDamagedAtAnyByte(String name) throws Exception {
        byte[] whole = RELEASED_IDENTITY.getBytes(StandardCharsets.UTF_8);
        Files.write(member.resolve("identity"), whole);
        Files.write(member.resolve("identity.copy"), whole);
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                Files.write(member.resolve(name), damaged);

                assertThat(DataDirectory.read(data)).as("byte %s", at).isEqualTo(IDENTITY);
            }
        }
    }

    /** A crash between the two writes leaves this. So does the earlier release, after an operator has gone back to it. */
    @Test
    void firstFileReplacesAnOlderCopy() throws Exception {
        new Quarantine(member, member.resolve("wal")).record(Quarantine.Step.UNPROVEN, URLS);
        Files.writeString(member.resolve("rebuild"), RELEASED_REBUILD);

        assertThat(new Quarantine(member, member.resolve("wal")).step())
                .isEqualTo(Quarantine.Step.REBUILDS);
        assertBothHave("rebuild", RELEASED_REBUILD);
    }

    @Test
    void unreadableFileIsAnErrorOnlyWithoutAnIntactCopy() throws Exception {
        Files.createDirectory(member.resolve("identity"));
        assertThatThrownBy(() -> DataDirectory.read(data)).isInstanceOf(IOException.class);

        Files.writeString(member.resolve("identity.copy"), RELEASED_IDENTITY);
        assertThat(DataDirectory.read(data)).isEqualTo(IDENTITY);
    }

    private void assertBothHave(String name, String text) throws IOException {
        assertThat(Files.readString(member.resolve(name))).isEqualTo(text);
        assertThat(Files.readString(member.resolve(name + ".copy"))).isEqualTo(text);
    }
}
