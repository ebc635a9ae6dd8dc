// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.server.config.Versions;

/**
 * Prints the server's versions. The first line has etcd's version, since tools choose flag names by it. They ask before each start of a
 * member, so this is also a program of its own, which loads no library.
 */
public final class VersionLines {
    private VersionLines() {}

    /** Prints the lines; takes no arguments. */
    public static void main(String[] ignored) {
        print();
    }

    static void print() {
        System.out.println("etcd Version: " + Versions.ETCD);
        System.out.println("Jangada Version: " + jangadaVersion());
        System.out.println("Java Version: " + Runtime.version());
        System.out.println(
                "OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch"));
    }

    static String jangadaVersion() {
        String version = VersionLines.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }
}
