// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If a route failed to hide a restart, most tests of rollbacks would still pass, but without reaching the checks that they are about. */
@Tag("thorough")
@Tag("moves")
class RouteIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandSeesOnlyTheRestartsThatTheRouteShows(boolean isEtcd, @TempDir Path folder)
            throws IOException {
        try (OneMember member = isEtcd ? OneMember.etcd(folder) : OneMember.jangada(folder);
                Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            Set<Long> runs = route.side().runs();
            member.stop();
            member.start();

            assertThat(route.side().hasRunSince(runs)).isTrue();
            route.showRun(route.run() + 1);
            assertThat(route.side().hasRunSince(runs)).isFalse();
        }
    }
}
