// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.SelfSigned;
import io.jangada.network.tls.TlsFileException;
import io.jangada.raftnode.RaftHost;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrioTest {
    @Test
    void allMembersAddToOneSum(@TempDir Path directory) throws IOException {
        try (Trio trio = new Trio(directory)) {
            assertEquals(5, trio.add(0, 5));
            assertEquals(12, trio.add(2, 7));
        }
    }

    @Test
    void theLibraryIsAtMostTwelveJarsAndSixMegabytes() {
        assertEquals("io.jangada.raftnode", RaftHost.class.getModule().getName());
        List<File> jars = Stream.of(System.getProperty("library").split(File.pathSeparator))
                .map(File::new).toList();
        long bytes = jars.stream().mapToLong(File::length).sum();
        System.out.println(jars.size() + " jars, " + bytes + " bytes");

        assertTrue(jars.size() <= 12, jars.toString());
        assertTrue(bytes <= 6_000_000, bytes + " bytes");
    }

    @Test
    void anAuthorityWithNameConstraintsSaysWhatToAdd(@TempDir Path directory) throws IOException {
        PeerTls own = SelfSigned.in(directory, List.of(), InstantSource.system());
        PeerTls tls = PeerTls.mutual(own.certificateFile(), own.keyFile(),
                Path.of("src/test/resources/constrained-authority.pem"));

        TlsFileException refused = assertThrows(TlsFileException.class,
                () -> RaftHost.builder(7, 1, directory).peerTls(tls).open());

        assertTrue(refused.getMessage().contains("org.bouncycastle:bcpkix-jdk18on"),
                refused.getMessage());
    }
}
