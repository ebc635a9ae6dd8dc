// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.MixedCluster.Heap.DEFAULT;
import static io.jangada.cli.MixedCluster.Heap.SMALL;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member with a large heap receives the largest requests that it admits, and a member with a small heap must survive them. */
@Tag("thorough")
@Tag("program")
class SmallHeapIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    @Test
    void smallMemberAppliesWhatTheLargeOneAdmitsAndRevokesALeaseThatExceedsItsHeap()
            throws Exception {
        MixedCluster.run(folder, Release.THIS_BUILD, List.of(DEFAULT, SMALL), List.of(),
                cluster -> {
                    MemberProcess large = cluster.members().getFirst();
                    BulkKeys keys = BulkKeys.put(cluster, large, BulkKeys.Shape.LONG_KEYS);
                    keys.read(large);
                    keys.delete(large);
                    assertThat(keys.left()).as("keys that one request cannot delete").isPositive();
                    assertThat(large.logged()).contains("needs more memory than a member has");
                    cluster.members().forEach(cluster.ledger()::assertKeptBy);

                    keys.fill(large);
                    assertThat(keys.revoke(large)).as("the lease is revoked").isTrue();
                });
    }
}
