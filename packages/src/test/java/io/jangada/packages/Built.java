// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import java.nio.file.Path;

/** What this build has made; Maven tells where. */
final class Built {
    static final String VERSION = System.getProperty("jangada.version", "");
    static final String NAME = "jangada-" + VERSION;
    static final String ARCHITECTURE = System.getProperty("jangada.architecture", "");
    static final Path CLI = Path.of(System.getProperty("jangada.cli", ""));
    static final Path PACKAGES = Path.of(System.getProperty("jangada.packages", ""));
    /** The server's program, not packed. */
    static final String ETCD = CLI.resolve("dist/bin/etcd").toString();
    static final String JANGADA = CLI.resolve("dist/bin/jangada").toString();

    private Built() {}

    static Path file(String suffix) {
        return PACKAGES.resolve(NAME + suffix);
    }
}
