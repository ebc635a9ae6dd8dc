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

    /* With + for strings, the JVM would first have to generate code. */
    static void print() {
        System.out.println(new StringBuilder("etcd Version: ").append(Versions.ETCD)
                .append("\nJangada Version: ").append(jangadaVersion())
                .append("\nJava Version: ").append(System.getProperty("java.runtime.version"))
                .append("\nOS/Arch: ").append(System.getProperty("os.name")).append('/')
                .append(System.getProperty("os.arch")));
    }

    static String jangadaVersion() {
        String version = VersionLines.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }
}
