// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.network.tls.TlsClient;
import io.jangada.raftnode.RaftHost;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Netty that SOFAJRaft brings comes first on the class path. The build copies its jar. */
class OldNettyTest {
    private static final String JAR = "netty-all-4.1.42.Final.jar";

    @Test
    void openFailsAndNamesTheJar(@TempDir Path directory) throws Exception {
        List<URL> path = new ArrayList<>(
                List.of(Path.of("target/old-netty", JAR).toRealPath().toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (var loader = new URLClassLoader(path.toArray(URL[]::new),
                ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(Program.class.getName()).getMethod("run", Path.class).invoke(null,
                    directory);
        }

        assertThat(directory).isEmptyDirectory();
    }

    public static final class Program {
        private Program() {}

        public static void run(Path directory) {
            assertRefused(() -> RaftHost.builder(7, 1, directory)
                    .listen(List.of(TestHosts.ANY_PORT)).open());
            assertRefused(() -> RaftClient.builder(7, List.of(TestHosts.ANY_PORT))
                    .tls(new TlsClient(Optional.empty(), Optional.empty(),
                            TlsClient.Trust.AUTHORITIES))
                    .open());
        }

        private static void assertRefused(ThrowingCallable open) {
            assertThatIllegalStateException().isThrownBy(open).withMessageContainingAll(JAR,
                    "netty-bom");
        }
    }
}
