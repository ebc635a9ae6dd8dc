// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends generated requests to etcd 3.4 or 3.7 and to Jangada. Answers, errors, revisions and events must be equal, except for the
 * {@link KnownDifference}s of that version. {@code -Djangada.etcd} names etcd's program.
 * {@code -Djangada.seed} repeats a run; {@code -Djangada.requests} sets its length.
 */
@Tag("thorough")
@Tag("gate")
class DifferentialIT {
    private static final int REQUESTS = Integer.getInteger("jangada.requests", 4_000);

    @Test
    void answersAreTheSameAsThoseOfEtcd(@TempDir Path folder) throws Exception {
        Counterpart etcd = Counterpart.find().orElseGet(() -> Assumptions
                .abort("needs etcd 3.4 or 3.7 on the PATH (Debian: etcd-server), or -Djangada.etcd=PROGRAM"));
        long seed = Long.getLong("jangada.seed", 1);
        System.out.println("differential test with etcd " + etcd.version() + ": -Djangada.seed="
                + seed + " -Djangada.requests=" + REQUESTS);
        Path jangada = Path.of(Program.path()).resolveSibling("etcd");
        try (Server one = new Server(etcd.program(), folder.resolve("etcd"));
                Server other = new Server(jangada, folder.resolve("jangada"))) {
            Duel duel = new Duel(etcd, one, other);
            Workload workload = new Workload(duel, seed);
            int events = workload.open(REQUESTS * 4 / 5);
            workload.guarded(REQUESTS - duel.asked());
            System.out.println("differential test: " + duel.asked() + " requests, " + events
                    + " events, revision " + duel.revision() + ", known differences "
                    + duel.known());
            duel.assertEqual();
            assertThat(duel.asked()).isGreaterThanOrEqualTo(REQUESTS);
            assertThat(events).as("received events").isPositive();
        }
    }
}
