// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@linkplain RandomUpgrade Random upgrades} from each release. {@code -Djangada.upgrades} sets their number for each release, and
 * {@code -Djangada.seed} the first of their seeds.
 */
@Tag("thorough")
@Tag("older-upgrades")
class RandomUpgradesIT {
    private static final long FIRST_SEED = Long.getLong("jangada.seed", 1);
    private static final int UPGRADES = Integer.getInteger("jangada.upgrades", 1);

    static Stream<Arguments> upgrades() throws IOException, InterruptedException {
        List<Release> releases = Release.all();
        return LongStream.range(FIRST_SEED, FIRST_SEED + UPGRADES).boxed()
                .flatMap(seed -> releases.stream().map(release -> Arguments.of(release, seed)));
    }

    @ParameterizedTest(name = "from {0}, seed {1}")
    @MethodSource("upgrades")
    void losesNothingAndEndsWithTheVersionOfThisBuild(Release earlier, long seed,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        System.out.println("random upgrade from " + earlier + ": -Djangada.seed=" + seed
                + " -Djangada.upgrades=1");
        RandomUpgrade.run(folder, earlier, seed);
    }
}
