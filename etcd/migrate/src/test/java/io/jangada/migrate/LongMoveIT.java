// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.harness.Polling;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a move that lasts: stops, full targets, restores, and lease IDs that come again. */
@Tag("thorough")
@Tag("moves")
class LongMoveIT extends TwoClusters {
    LongMoveIT(@TempDir Path folder) throws IOException {
        super(folder);
    }

    @Test
    void standbyOfAnIdleSourceGetsReportsThatOutlastARestart() throws IOException {
        MoveCommand follower = follow(etcd);
        Side standby = jangada.side();
        await(follower, () -> currentAtMillis(standby) > 0);
        long first = currentAtMillis(standby);
        await(follower, () -> currentAtMillis(standby) > first);
        follower.stop();
        jangada.stop();
        jangada.start();

        Side restarted = jangada.side();
        assertThat(restarted.alarms()).isEmpty();
        Polling.until(() -> "a growing lag", Polling.PATIENCE,
                () -> restarted.metric("jangada_server_standby_lag_seconds").orElse(0L) > 0);
    }

    @Test
    void fullTargetIsNotCurrentAndTheSwitchNamesItsQuota() throws IOException {
        follow(etcd).close();
        jangada.stop();
        jangada.start("--quota-backend-bytes=10000");
        long before = currentAtMillis(jangada.side());
        etcd.put("large", "x".repeat(20_000));
        MoveCommand follower = command("follow", etcd).start();
        await(follower, () -> follower.says("space exceeded"));

        assertThat(runBriefly("switch", etcd).fails()).contains("larger --quota-backend-bytes");
        assertThat(currentAtMillis(jangada.side())).isEqualTo(before);
    }

    @Test
    void stoppedFollowerFencesAnEtcdWithLeasesAndGoesOnLater() {
        move(etcd);
        follow(jangada).stop();
        assertThat(etcd.side().alarms()).isEmpty();
        grant(jangada, 7, 3_600);

        assertThat(follow(jangada).stop()).contains("the target's leases do not expire");

        assertRefuses(etcd, "corrupt cluster");
        jangada.put("meanwhile", "");
        assertThat(move(jangada)).contains("switched at revision 3");
    }

    @Test
    void stopDuringASwitchLeavesEtcdOpen(@TempDir Path folder) {
        grant(etcd, 7, 3_600);
        move(etcd);
        follow(jangada).close();
        Side source = jangada.side();
        Access stopped = new Access(
                Move.of(jangada.side(), etcd.side(), folder, new Progress(System.out::println)));

        command("switch", jangada).beforeCall(_ -> {
            if (source.followed() != 0) {
                stopped.preserveLeases();
            }
        }).run().succeeds();

        assertThat(etcd.put("open", "")).isEqualTo(3);
    }

    @Test
    void leaseIdThatIsGrantedAgainMovesWithItsNewTtl() {
        long ttlSeconds = 3_600;
        grant(etcd, 7, ttlSeconds);
        for (OneMember source : List.of(etcd, jangada)) {
            long shorter = ttlSeconds / 2;
            MoveCommand follower = follow(source);
            whileStopped(follower, () -> {
                putWithLease(source);
                LeaseGrpc.newBlockingStub(source.asRoot())
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build());
                grant(source, 7, shorter);
                putWithLease(source);
            });

            Side target = follower.target.side();
            await(follower, () -> LeaseReader.ttls(target, List.of(7L)).containsValue(shorter));
            run("switch", source).succeeds();
            follower.succeeds();
            ttlSeconds = shorter;
        }
    }

    @Test
    void leaseThatIsGrantedAgainIsRenewedBeforeItsOldTurn() {
        grant(etcd, 7, 3_600);
        Renewals renewals = new Renewals(etcd.side());
        renewals.isAboutToFollow(true);
        Thread renewer = Thread.ofPlatform().daemon().start(renewals);
        try {
            Polling.until(() -> "an older lease", Polling.PATIENCE,
                    () -> secondsLeft(etcd, 7) < 3_598);
            Polling.until(() -> "a renewal", Polling.PATIENCE, () -> {
                renewals.granted(Set.of(7L));
                return secondsLeft(etcd, 7) >= 3_598;
            });
        } finally {
            renewer.interrupt();
        }
    }

    @Test
    void backupsOfAClosedEtcdOpenAtJangada() throws IOException {
        etcd.addUsers();
        List<Object> rights = etcd.rights();
        assertThat(isClosed(etcd.backUp())).isFalse();
        move(etcd);
        Path fenced = etcd.backUp();
        follow(jangada).close();
        Path guarded = etcd.backUp();
        etcd.stop();

        for (Path backup : List.of(fenced, guarded)) {
            assertThat(isClosed(backup)).isTrue();
            jangada.restore(backup, 0);
            assertRefuses(jangada, backup.equals(fenced) ? "corrupt cluster" : "permission denied");
            Polling.until(() -> "a finding", Polling.PATIENCE,
                    () -> jangada.side().client().findings(jangada.endpoint())
                            .contains("jangada migrate switch"));

            runBriefly("switch --without-source", etcd).succeeds();

            assertThat(jangada.rights()).isEqualTo(rights);
            assertThat(jangada.put("open", "")).isEqualTo(3);
        }
    }

    private static boolean isClosed(Path backup) throws IOException {
        try (FileChannel file = FileChannel.open(backup)) {
            return new SnapshotContent(file, file.size()).isClosedByAMove();
        }
    }

    private static long currentAtMillis(Side standby) {
        return standby.standby().getRecord().getSourceMembers().getCurrentAtMillis();
    }

    private static void putWithLease(OneMember member) {
        KVGrpc.newBlockingStub(member.asRoot()).put(
                RandomRequests.put("leader", "").getRequestPut().toBuilder().setLease(7).build());
    }
}
