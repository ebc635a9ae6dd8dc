// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The random load test. Without properties it is a short run; the campaigns {@code load} and {@code soak} set the {@link Plan}. */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class RandomLoadIT {

    @Test
    void heavyClientsHarmNeitherTheMembersNorAModestClient(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Plan plan = Plan.of(System.getProperties());
        System.out.println("random load: -Djangada.seed=" + plan.seed() + ", in " + folder);

        Outcome ours = LoadRun.forTime(plan, Server.jangada(), folder);
        System.out.println(Outcome.table(List.of(ours)));
        String etcd = System.getProperty("jangada.load.etcd");
        if (etcd != null) {
            Outcome theirs = LoadRun.forRounds(plan, Server.etcd(etcd), folder, ours.roundCount());
            System.out.println(Outcome.table(List.of(ours, theirs)));
        }

        assertThat(ours.failures()).as("%s; the logs are in %s", plan, folder).isEmpty();
    }
}
