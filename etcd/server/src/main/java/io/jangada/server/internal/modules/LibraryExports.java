// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.modules;

import io.jangada.network.Network;
import io.jangada.raftnode.RaftHost;
import io.jangada.wal.Wal;

/**
 * Gives a server on the class path the internal packages of a library on the module path. Maven splits the jars in this way for a modular
 * project that has the test kit as a test dependency.
 *
 * <p>The library's descriptors export those packages to the module {@code jangada.server} alone, and a descriptor cannot name the class
 * path. Only a module's own code may add an export. So each module has a class that does this when it is initialized.
 *
 * <p>{@code ServerConfig} calls {@link #request}, and so does each class that uses an internal package without a configuration.
 */
public final class LibraryExports {
    private LibraryExports() {}

    /** Asks each module of the library for its internal packages. Idempotent and thread-safe. */
    public static void request() {
        if (!LibraryExports.class.getModule().isNamed()) {
            request(Wal.class.getModule());
            request(Network.class.getModule());
            request(RaftHost.class.getModule());
        }
    }

    private static void request(Module library) {
        if (!library.isNamed()) {
            return;
        }
        try {
            Class.forName(library.getName() + ".internal.ClassPathExports", true,
                    library.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(library.getDescriptor().toNameAndVersion()
                    + " is older than jangada-server: use one version for all of Jangada's jars",
                    missing);
        }
    }
}
