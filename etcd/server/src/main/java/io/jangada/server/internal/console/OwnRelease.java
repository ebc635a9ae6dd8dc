// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** The Jangada release that this member runs. */
final class OwnRelease {
    /** Unlike the manifest, this file still describes Jangada after an application has merged its jars. */
    private static final String DESCRIPTOR = "/META-INF/maven/io.jangada/jangada-server/pom.properties";

    /** Empty if this member's classes do not come from a jar. */
    static final String NAME = read();

    private OwnRelease() {}

    private static String read() {
        Properties descriptor = new Properties();
        try (InputStream in = OwnRelease.class.getResourceAsStream(DESCRIPTOR)) {
            if (in != null) {
                descriptor.load(in);
            }
            return descriptor.getProperty("version", "");
        } catch (IOException _) {
            return "";
        }
    }
}
