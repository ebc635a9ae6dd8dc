// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which commands get the S3 client. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherS3Test {
    @ParameterizedTest
    @CsvSource({"jangada backup list s3://bucket, true",
        "jangada --user=a undo key --backup=s3://bucket, true",
        "jangada backup list folder, false",
        "jangada server --name undo, false", "etcd --name=s3://bucket, false",
        "jangada train, false", "jangada demo, false"})
    void onlyCommandsThatMayNeedItHaveIt(String call, boolean hasClient, @TempDir Path folder)
            throws IOException {
        String[] words = call.split(" ", 2);

        // The training shows the JVM's output only after a failure.
        String command = new Launcher(folder).with("THEN", "echo \"$CLASSPATH\"; exit 1")
                .run(words[0], words[1].split(" ", 0)).output();

        assertThat(command).contains("/lib/*.jar");
        assertThat(command.contains("/lib/s3/")).as(command).isEqualTo(hasClient);
    }
}
