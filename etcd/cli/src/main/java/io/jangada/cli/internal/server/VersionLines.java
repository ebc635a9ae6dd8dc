// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.jangada.server.config.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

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

    public static void print() {
        System.out.println("etcd Version: " + Versions.ETCD);
        System.out.println("Jangada Version: " + jangadaVersion());
        System.out.println("Java Version: " + Runtime.version());
        System.out.println(
                "OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch"));
        System.out.println("Git SHA: " + commit());
    }

    public static String jangadaVersion() {
        String version = VersionLines.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }

    /* The build writes the file if the sources are a git checkout. */
    private static String commit() {
        Properties git = new Properties();
        try (InputStream file = VersionLines.class
                .getResourceAsStream("/io/jangada/cli/git.properties")) {
            if (file != null) {
                git.load(file);
            }
        } catch (IOException _) {
            return "unknown";
        }
        return git.getProperty("git.commit.id.abbrev", "unknown")
                + (Boolean.parseBoolean(git.getProperty("git.dirty")) ? "-dirty" : "");
    }
}
