// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The settings that {@code verification/kubernetes/run} passes to the tests. */
final class Nodes {
    /** Names the image's repository. The tags a, b and c have this build; the image of a release has its name as the tag. */
    static final String IMAGE_VARIABLE = "JANGADA_TEST_IMAGE";
    static final String MISSING = "needs verification/kubernetes/run";
    /** Pods reach the tests at this address. */
    static final String TEST_ADDRESS = "192.0.2.1";

    private Nodes() {}

    static String image() {
        return System.getenv(IMAGE_VARIABLE);
    }

    /** Adds a procedure that passed to the command's summary. */
    static void report(String procedure, int writeCount) throws IOException {
        Files.writeString(Path.of(System.getenv("JANGADA_TEST_RESULTS")),
                writeCount + " " + procedure + "\n",
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
