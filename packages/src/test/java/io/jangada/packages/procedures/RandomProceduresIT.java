// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link RandomSteps}. {@code -Djangada.seed} repeats a sequence, and {@code -Djangada.steps} sets its length. */
@Tag("thorough")
@Tag("packages")
@EnabledIfEnvironmentVariable(named = Nodes.IMAGE_VARIABLE, matches = ".+", disabledReason = Nodes.MISSING)
class RandomProceduresIT {
    /* Each step has its own timeout. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void oneClusterKeepsAllWrites(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        long seed = Long.getLong("jangada.seed", new SplittableRandom().nextLong(1_000_000));
        int stepCount = Integer.getInteger("jangada.steps", 50);
        try (var release = new Release("seed-" + seed, folder, Client.plain())) {
            int writeCount = new RandomSteps(release, seed).run(stepCount);
            release.report(stepCount + " random steps with seed " + seed, writeCount);
        }
    }
}
