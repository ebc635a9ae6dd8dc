// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReleaseObjectsTest {
    @Test
    void theClaimsAreReadByNameAsTheyWereAtOneMoment(@TempDir Path folder) throws Exception {
        try (var api = new StandInApi(folder)) {
            api.scale(7);
            api.afterEachRequest(() -> api.scale(1));

            assertThat(ReleaseObjects.of("db", folder, api.environment(folder)).claims())
                    .map(Release.Claim::ordinal).containsExactly(0, 1, 2, 3, 4, 5, 6);
        }
    }
}
