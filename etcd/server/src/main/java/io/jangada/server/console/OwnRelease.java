// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.console;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Names the Jangada release that a member runs. Pure functions, apart from reading this jar's version once. */
final class ReleaseNames {
    /** Unlike the manifest, this file still describes Jangada after an application has merged its jars. */
    private static final String DESCRIPTOR = "/META-INF/maven/io.jangada/jangada-server/pom.properties";
    /** Releases 0.1 to 0.4 do not report their name, but their state versions are 1 to 4 (config/releases.txt). */
    private static final int UNNAMED_VERSION_MAX = 4;

    /** This member's release; empty if its classes do not come from a jar. */
    static final String OWN = read();

    private ReleaseNames() {}

    /** The release of the member that responded with {@code figures}; empty if it is unknown. */
    static String of(JsonObject figures, int stateVersion) {
        if (figures.has("release")) {
            return figures.get("release").getAsString();
        }
        boolean isUnnamed = !figures.isEmpty() && stateVersion > 0
                && stateVersion <= UNNAMED_VERSION_MAX;
        return isUnnamed ? "0." + stateVersion : "";
    }

    private static String read() {
        Properties descriptor = new Properties();
        try (InputStream in = ReleaseNames.class.getResourceAsStream(DESCRIPTOR)) {
            if (in != null) {
                descriptor.load(in);
            }
            return descriptor.getProperty("version", "");
        } catch (IOException unreadable) {
            return "";
        }
    }
}
