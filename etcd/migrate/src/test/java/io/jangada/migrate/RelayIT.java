// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.toolclient.reader.LeaseReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that stay on etcd after the switch. */
@Tag("thorough")
@Tag("moves")
class RelayIT extends TwoClusters {
    private static final long HELD = 7;
    private static final long ABANDONED = 8;
    private static final long HOUR = 3_600;
    /** A lease of this TTL outlasts a pause of the JVM. */
    private static final long SHORT_TTL_SECONDS = 10;

    RelayIT(@TempDir Path folder) throws IOException {
        super(folder);
    }

    /** The client makes a call for each renewal. The abandoned lease shows that a whole TTL has passed on the target. */
    @Test
    void leaseLivesOnTheTargetWhileItsClientRenewsItOnTheSource() {
        MoveCommand follower = follow(etcd);
        grant(etcd, HELD, SHORT_TTL_SECONDS);
        grant(etcd, ABANDONED, SHORT_TTL_SECONDS);
        renewOnce();
        MoveCommand change = command("switch", etcd).expectingRenewals(Duration.ofHours(1)).start();
        follower.succeeds();

        await(change, () -> {
            renewOnce();
            return !leasesOfTarget().contains(ABANDONED);
        });

        assertThat(leasesOfTarget()).containsExactly(HELD);
        assertThat(change.succeeds()).contains("repoint now", "no client renews a lease");
    }

    @Test
    void switchExitsAtOnceIfNoClientHasEverRenewedALease() {
        grant(etcd, HELD, HOUR);
        follow(etcd);

        assertThat(
                command("switch", etcd).expectingRenewals(Duration.ofHours(1)).start().succeeds())
                .doesNotContain("repoint now");
    }

    @Test
    void repeatedSwitchWaitsForTheStreamOfALongLeaseAndGuardsTheFence() {
        var stream = hold();
        switchAndWait().close();
        MoveCommand again = command("switch", etcd).start();

        etcd.disarm();
        await(again, () -> again.says("has raised it again"));
        assertRefuses(etcd, "corrupt cluster");
        stream.halfClose();

        assertThat(again.succeeds()).contains("Streams that renew leases: 1");
    }

    @Test
    void changesOfTheSourceAndLostLeasesFailTheSwitchAtItsEnd() {
        var stream = hold();
        MoveCommand change = switchAndWait();

        whileHeld(change, () -> {
            etcd.disarm();
            etcd.put("stray", "");
        });
        etcd.side().auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("late").build());
        LeaseGrpc.newBlockingStub(jangada.asRoot())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(HELD).build());
        await(change, () -> {
            renew(stream);
            return change.says("two holders") && change.says("users or roles");
        });
        stream.halfClose();

        change.fails();
        assertThat(change.lastLine()).contains("accepted writes after revision 2",
                "users or roles", "lease 0000000000000007");
    }

    @Test
    void switchOutlastsARestartOfTheSourceAndEndsWhenTheSourceStops() throws IOException {
        hold();
        follow(etcd);
        MoveCommand change = command("switch", etcd).expectingRenewals(Duration.ofHours(1)).start();
        await(change, () -> change.says("repoint now"));

        etcd.stop();
        await(change, () -> change.says("trying again"));
        etcd.start();
        etcd.disarm();
        await(change, () -> change.says("has raised it again"));
        change.close();

        hold();
        MoveCommand brief = command("switch", etcd).waiting(Duration.ofSeconds(6)).start();
        etcd.stop();
        assertThat(brief.succeeds()).contains("the source has stopped");
    }

    @Test
    void rollbackTakesOverFromAWaitingSwitch() {
        hold();
        MoveCommand change = switchAndWait();

        MoveCommand back = command("follow", jangada).start();

        assertThat(change.succeeds()).contains("another migrate command has taken over");
        jangada.put("new", "");
        caughtUp(back);
    }

    private MoveCommand switchAndWait() {
        MoveCommand follower = follow(etcd);
        MoveCommand change = command("switch", etcd).start();
        await(change, () -> change.says("repoint now"));
        follower.succeeds();
        return change;
    }

    /* Opens a stream that renews a long lease. */
    private BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> hold() {
        if (LeaseReader.ids(etcd.side()).isEmpty()) {
            grant(etcd, HELD, HOUR);
        }
        var stream = LeaseGrpc.newBlockingV2Stub(etcd.asRoot()).leaseKeepAlive();
        renew(stream);
        return stream;
    }

    private void renewOnce() {
        hold().halfClose();
    }

    private static void renew(
            BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream) {
        assertThat(assertDoesNotThrow(() -> {
            stream.write(LeaseKeepAliveRequest.newBuilder().setID(HELD).build());
            return stream.read().getTTL();
        })).isPositive();
    }

    private Set<Long> leasesOfTarget() {
        return LeaseReader.ids(jangada.side());
    }
}
