// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that etcdctl 3.7 refuses, but that scripts for a release of Jangada may use. */
class ReleasedCommandsTest {
    @Test
    void countsAndTheStatusOfAuthenticationHaveTheirReleasedFormats(@TempDir Path folder)
            throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            server.output("put", "a", "1");
            server.output("put", "b", "2");

            assertThat(server.output("get", "a", "z", "--count-only", "-w", "json"))
                    .matches("\\{\"header\":\\{[^}]*},\"count\":2}\n");
            assertThat(
                    server.output("get", "a", "z", "--count-only", "--keys-only", "-w", "fields"))
                    .endsWith("\"More\" : false\n\"Count\" : 2\n");
            assertThat(server.output("auth", "status", "-w", "fields"))
                    .startsWith("\"ClusterID\" : ")
                    .endsWith("\"Enabled\" : false\n\"AuthRevision\" : 1\n");
        }
    }
}
