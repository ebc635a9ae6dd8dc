// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.restore.Verification;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** See {@link Verification}. */
@Command(name = "verify", description = "Read every backup file and rebuild the latest state. Fails if a file is corrupt or missing.", mixinStandardHelpOptions = true)
final class BackupVerifyCommand implements Callable<Integer> {
    @Mixin
    private BackupArguments backup = new BackupArguments();

    @Mixin
    private TempDirOption tempDir = new TempDirOption();

    @Override
    public Integer call() {
        try (Destination destination = backup.open()) {
            Verification.Result result = backup.verify(destination, tempDir.path());
            List<Coverage> coverages = result.catalog().coverages();
            coverages.forEach(
                    coverage -> result.catalog().describe(coverage).forEach(System.out::println));
            if (!result.problems().isEmpty()) {
                throw CommandFailure.error("the backup is not intact:", result.problems());
            }
            List<Coverage> latest = result.catalog().latest();
            for (Coverage coverage : latest) {
                BackupHeader end = coverage.spans().getLast().end();
                System.out.println("the backup is intact, and "
                        + (latest.size() > 1 ? "chain " + end.getChain() + " " : "")
                        + "ends at revision " + end.getRevision()
                        + ", " + backup.moments().text(end.getTimeMillis()));
            }
        } catch (IOException | UncheckedIOException failed) {
            throw tempDir.explain(failed);
        }
        return 0;
    }
}
