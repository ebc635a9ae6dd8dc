// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.restore.Moment;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which retention period a command without {@code --keep} applies, if DEST has several chains. */
class PeriodsIT extends BackupScenario {
    private static final Duration SHORT = Duration.ofHours(1);

    /* Chain 2 looks like production after a restart. */
    @ParameterizedTest
    @CsvSource({"true, false, 1", "false, false, 3", "true, true, 3", "false, true, 3"})
    void productionKeepsItsPeriodAfterADrillOnAClone(boolean hasKeptRunning, boolean hasGap,
            long chain) throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            backUp(route);
            ModelledSource.Disk production = source.copyDisk();
            route.showRun(2);
            leaveGap();
            site.schedule(BackupSite.NEVER, SHORT);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(production);
            route.showRun(hasKeptRunning ? 1 : 3);
            if (hasGap) {
                leaveGap();
            }

            assertWithoutKeep(route, chain, BackupSite.NEVER);
        }
    }

    /* Chain 2 is a true past of production, which has restarted. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void productionKeepsItsPeriodAfterAnIdleDrill(boolean hasGap) throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk drill = source.copyDisk();
            source.put("kept");
            backUp(route);
            ModelledSource.Disk production = source.copyDisk();
            source.startOn(drill);
            route.showRun(2);
            site.schedule(BackupSite.NEVER, SHORT);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(production);
            route.showRun(3);
            if (hasGap) {
                leaveGap();
            }

            assertWithoutKeep(route, 3, BackupSite.NEVER);
        }
    }

    @Test
    void returnToAnEarlierChainAppliesOnlyThatChainsPeriod() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            source.put("undone");
            site.schedule(BackupSite.NEVER, SHORT);
            backUp(route);
            ModelledSource.Disk first = source.copyDisk();
            source.startOn(older);
            source.put("other");
            route.showRun(2);
            site.schedule(BackupSite.NEVER, BackupSite.NEVER);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(first);
            route.showRun(1);

            assertWithoutKeep(route, 1, SHORT);
        }
    }

    @Test
    void runningSourceKeepsALoweredPeriodBesideAnotherCluster() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            backUp(route);
            try (OneMember copy = member.copy(1_000)) {
                site.start(copy);
                site.settle(copy);
                site.stopAll();
            }
            site.schedule(BackupSite.NEVER, SHORT);
            backUp(route);

            assertWithoutKeep(route, 1, SHORT);
            leaveGap();
            assertWithoutKeep(route, 3, SHORT);
        }
    }

    @ParameterizedTest
    @CsvSource({"manifest, false", "segment, false", "segment, true"})
    void failingOldChainDoesNotStopTheBackup(String kind, boolean hangs) throws IOException {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            backUp(route);
            leaveGap();
            backUp(route);
            site.omitKeep();
            source.restart();
            route.showRun(2);
            source.put("later");

            site.start(List.of(route.endpoint()), call -> {
                if (call.method().equals("read") && call.name().startsWith(FileName.folder(1))
                        && call.name().contains(kind)) {
                    if (hangs) {
                        answer.join();
                    }
                    throw new IOException("Internal Server Error");
                }
            });

            assertThat(site.settle(member).getChain()).isEqualTo(3);
        } finally {
            answer.complete(null);
        }
    }

    /* Production was rolled back, and writes chain 2. Somebody backs up a copy of its old disk. */
    /* The second start of the copy's command shares a run with the first. */
    @Test
    void copyOfAnOldDiskLeavesProductionsPastAlone() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            source.put("undone");
            BackupHeader past = backUp(route);
            ModelledSource.Disk copy = source.copyDisk();
            source.startOn(older);
            source.put("other");
            route.showRun(2);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(copy);
            route.showRun(3);
            site.schedule(BackupSite.NEVER, SHORT);

            assertThat(backUp(route).getChain()).isEqualTo(3);
            leaveGap();
            assertThat(backUp(route).getChain()).isEqualTo(4);
            pruneAndVerify(route);

            assertThat(site.restore(new Moment.Latest(), 1).state().revision())
                    .isEqualTo(past.getRevision());
        }
    }

    private void leaveGap() {
        IntStream.range(0, 3).forEach(i -> source.put("compacted" + i));
        source.compact(source.state().revision());
    }

    private void assertWithoutKeep(Route route, long chain, Duration period) {
        site.omitKeep();
        BackupHeader end = backUp(route);

        assertThat(end.getChain()).as("%s", site).isEqualTo(chain);
        assertThat(end.getRetention().getKeepMillis()).as("%s", site).isEqualTo(period.toMillis());
    }
}
