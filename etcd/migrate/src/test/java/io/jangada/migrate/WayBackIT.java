// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd as the target, after a move to Jangada. */
@Tag("thorough")
@Tag("moves")
class WayBackIT extends TwoClusters {
    WayBackIT(@TempDir Path folder) throws IOException {
        super(folder);
    }

    @Test
    void etcdTakesEachRevisionThatItWouldTakeFromAClient() {
        long seed = Long.getLong("jangada.seed", 1);
        System.out.println("seed " + seed);
        RandomRequests requests = new RandomRequests(new SplittableRandom(seed));
        move(etcd);
        for (int i = 0; i < 300; i++) {
            try {
                requests.writeKeys(jangada);
            } catch (StatusRuntimeException refused) {
                assertThat(refused).hasMessageContaining("not found");
            }
        }
        jangada.put("k", "x".repeat(OneMember.REQUEST_BYTES_MAX - 30));

        assertThat(move(jangada))
                .contains("the hashes are equal at revision " + jangada.side().revision());
    }

    @Test
    void etcdWithLowerLimitsStaysClosedUntilTheyAreRaised() throws IOException {
        move(etcd);
        etcd.stop();
        etcd.start("--max-txn-ops=20", "--max-request-bytes=10000");
        KVGrpc.newBlockingStub(jangada.asApp()).txn(EtcdOps.txn(
                IntStream.range(0, 128).mapToObj(i -> RandomRequests.put("n" + i, "")).toList()));
        jangada.put("large", "x".repeat(20_000));

        assertThat(run("follow", jangada).fails()).contains("etcd refuses revision 4",
                "--max-request-bytes", "stay blocked");
        assertRefuses(etcd, "corrupt cluster");
        etcd.stop();
        etcd.start();
        assertThat(move(jangada)).contains("switched at revision 4");
    }

    @Test
    void etcdIsSparedACompactionThatWouldCostItAKey() {
        move(etcd);
        MoveCommand follower = follow(jangada);
        KVGrpc.newBlockingStub(jangada.asApp()).txn(EtcdOps
                .txn(List.of(RandomRequests.delete(0, "\0"), RandomRequests.put("k000", "again"))));
        caughtUp(follower);
        jangada.compact(3);

        assertThat(run("switch", jangada).succeeds()).contains("the keys are equal at revision 3");
        assertThat(etcd.side().compactRevision()).isOne();
        assertThat(etcd.keys().getKvsList()).isEqualTo(jangada.keys().getKvsList());
    }

    @Test
    void rolesComeBackUnchangedAndLeasesWithTheirFullTime() {
        etcd.addUsers();
        List<Object> rights = etcd.rights();
        grant(etcd, 7, 3_600);
        move(etcd);
        await(follow(jangada), () -> secondsLeft(etcd, 7) < 3_596);
        assertRefuses(etcd, "permission denied");

        long begunNanos = System.nanoTime();
        run("switch", jangada).succeeds();

        assertThat(
                secondsLeft(etcd, 7) + Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds())
                .isGreaterThanOrEqualTo(3_599);
        assertThat(etcd.rights()).isEqualTo(rights);
    }

    @Test
    void switchRenewsTheLeasesAfterItsComparison() {
        grant(etcd, 7, 3_600);
        move(etcd);
        follow(jangada).close();
        List<Long> secondsAtDecision = new ArrayList<>();
        AtomicLong comparedNanos = new AtomicLong();

        command("switch", jangada).beforeCall(command -> {
            if (command.says("the hashes are equal") && comparedNanos.get() == 0) {
                Polling.until(() -> "an older lease", Polling.PATIENCE,
                        () -> secondsLeft(etcd, 7) < 3_596);
                comparedNanos.set(System.nanoTime());
            } else if (secondsAtDecision.isEmpty() && jangada.side().followed() != 0) {
                secondsAtDecision.add(secondsLeft(etcd, 7)
                        + Duration.ofNanos(System.nanoTime() - comparedNanos.get()).toSeconds());
            }
        }).run().succeeds();

        assertThat(secondsAtDecision.getFirst()).isGreaterThanOrEqualTo(3_598);
    }

    @Test
    void switchNamesALeaseThatEndsAfterItsDecision() {
        grant(etcd, 7, 3_600);
        grant(etcd, 8, 3_600);
        move(etcd);
        follow(jangada).close();

        String output = command("switch", jangada).beforeCall(_ -> {
            if (jangada.side().followed() != 0 && secondsLeft(etcd, 7) > 0) {
                LeaseGrpc.newBlockingStub(etcd.asRoot())
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build());
            }
        }).run().succeeds();

        assertThat(output).contains("warning: lease 0000000000000007 has ended")
                .doesNotContain("lease 0000000000000008");
    }

    @Test
    void leaseThatEtcdRoundsUpIsNoDifference(@TempDir Path folder) throws IOException {
        etcd.stop();
        etcd.start("--election-timeout=2000");
        grant(jangada, 7, 2);
        Move move = Move.of(jangada.side(), etcd.side(), folder, new Progress(System.out::println));
        Leases leases = new Leases(move, move.newTarget());
        leases.copy();

        assertThat(leases.copy().orElse(""))
                .doesNotContain("2 s at the source, and has a TTL of 3 s");
    }

    @Test
    void etcdOpensWithoutJangada() {
        etcd.addUsers();
        List<Object> rights = etcd.rights();
        move(etcd);
        MoveCommand follower = follow(jangada);
        jangada.stop();

        runBriefly("switch --without-source, no --endpoints", jangada).succeeds();

        follower.succeeds();
        assertThat(etcd.rights()).isEqualTo(rights);
        assertThat(etcd.put("open", "")).isEqualTo(3);
    }

    @Test
    void followerWithoutASourceLetsTheLeasesOfALiveEtcdEnd() {
        jangada.stop();
        MoveCommand follower = command("follow", jangada).start();
        grant(etcd, 7, 2);

        await(follower, () -> LeaseReader.ids(etcd.side()).isEmpty());
    }

    @Test
    void followerWithoutASourceEndsOnceClientsUseEtcd() {
        move(etcd);
        MoveCommand follower = follow(jangada);
        jangada.stop();
        await(follower, () -> follower.says("state: SOURCE SILENT"));
        etcd.put("stray", "");

        assertThat(follower.fails()).contains("clients are writing to the target",
                "--without-source");
    }
}
