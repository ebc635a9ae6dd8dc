// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Backs up etcd (even seeds) or Jangada under random requests and faults, and compares restores with a model. Six seeds in a row use
 * each {@link Route}. {@code -Djangada.runs} sets the number of seeds, and {@code -Djangada.faults} selects faults by a regular expression.
 * A seed does not fix the timing, so a failure prints all steps.
 */
@Tag("thorough")
@Tag("backups")
class RandomBackupsIT {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("jangada.runs", 6))
                .map(i -> Long.getLong("jangada.seed", 1) + i);
    }

    private static Route.Kind routeOf(long seed) {
        return switch (Math.floorMod(seed, 6)) {
            case 0, 3 -> Route.Kind.DIRECT;
            case 2 -> Route.Kind.PROXY;
            default -> Route.Kind.SAME_RUN;
        };
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachRestoreEqualsTheModelOrIsRefusedForAFault(long seed,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        System.out.println("seed " + seed + ", files in " + folder);
        try (OneMember member = seed % 2 == 0 ? OneMember.etcd(folder) : OneMember.jangada(folder);
                Route route = new Route(routeOf(seed), member,
                        folder);
                BackupSite site = new BackupSite(folder)) {
            try {
                System.out.println("seed " + seed + ": "
                        + new RandomBackup(member, route, site, new SplittableRandom(seed)).run());
            } catch (AssertionError | RuntimeException | IOException failed) {
                Files.writeString(folder.resolve("steps.log"), site + "\n" + failed);
                throw new AssertionError("seed " + seed + ": " + failed + "\n" + site, failed);
            }
        }
    }
}
