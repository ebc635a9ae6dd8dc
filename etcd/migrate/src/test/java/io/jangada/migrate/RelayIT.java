// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.toolclient.fixture.OneMember;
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
    private static final long OF_EVENTS = 9;
    private static final String EVENT_KEY = "/registry/events/default/web.1";
    private static final long HOUR = 3_600;
    /** A lease of this TTL outlasts a pause of the JVM. */
    private static final long SHORT_TTL_SECONDS = 10;

    RelayIT(@TempDir Path folder) throws IOException {
        super(folder);
    }

    /** The client's first renewal comes after the switch. The abandoned lease shows that a whole TTL has passed on the target. */
    @Test
    void leaseLivesOnTheTargetWhileItsClientRenewsItOnTheSource() {
        MoveCommand follower = follow(etcd);
        lock(HELD, SHORT_TTL_SECONDS);
        lock(ABANDONED, SHORT_TTL_SECONDS);
        MoveCommand change = waitingSwitch().start();
        follower.succeeds();

        await(change, () -> {
            renew();
            return !leasesOfTarget().contains(ABANDONED);
        });

        assertThat(leasesOfTarget()).containsExactly(HELD);
        assertThat(change.succeeds()).contains("repoint now", "no client can hold a lock");
        assertThat(secondsLeft(etcd, HELD)).isNegative();
    }

    @Test
    void leasesOfEventsDoNotDelayTheExit() {
        grant(etcd, OF_EVENTS, HOUR);
        put(EVENT_KEY, "k8s\0", OF_EVENTS);
        follow(etcd);

        assertThat(waitingSwitch().start().succeeds()).doesNotContain("repoint now");
    }

    /** Its client may go on renewing it on the source, and take a lock with it on the target. */
    @Test
    void switchWaitsForALeaseWithoutKeys() {
        grant(etcd, HELD, HOUR);

        MoveCommand change = switchAndWait();

        await(change, () -> change.says("run out on the source: 0000000000000007"));
    }

    @Test
    void switchWaitsForEachLongLeaseThatMayHoldALockUnlessToldNotTo() {
        grant(etcd, ABANDONED, 2 * HOUR);
        put(EVENT_KEY + "-lookalike", "k8s-worker-1", ABANDONED);
        grant(etcd, HELD, HOUR);
        put(EVENT_KEY, "k8s\0", HELD);
        put("lock", "", HELD);

        MoveCommand change = switchAndWait();

        await(change, () -> change.says("run out on the source: 0000000000000008 (within ")
                && change.says("), 0000000000000007 (within "));
        assertThat(change.says("Keep the source running")).isTrue();
        change.close();
        assertThat(run("switch", etcd).succeeds()).contains("two holders", "0000000000000007");
    }

    @Test
    void changesOfTheSourceAndLostLeasesFailTheSwitchAtItsEnd() {
        lock(HELD, HOUR);
        MoveCommand change = switchAndWait();

        whileHeld(change, () -> {
            etcd.disarm();
            etcd.put("stray", "");
        });
        etcd.side().auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("late").build());
        revoke(jangada);
        await(change, () -> {
            renew();
            return change.says("two holders") && change.says("users or roles");
        });
        whileHeld(change, () -> {
            etcd.disarm();
            revoke(etcd);
        });

        change.fails();
        assertThat(change.lastLine()).contains("accepted writes after revision 3",
                "users or roles", "lease 0000000000000007");
    }

    @Test
    void repeatedSwitchOutlastsARestartOfTheSourceAndFailsWithoutIt() throws IOException {
        lock(HELD, HOUR);
        switchAndWait().close();
        MoveCommand again = waitingSwitch().start();

        etcd.stop();
        await(again, () -> again.says("trying again"));
        etcd.start();
        etcd.disarm();
        await(again, () -> again.says("has raised it again"));
        assertRefuses(etcd, "corrupt cluster");
        again.close();

        MoveCommand brief = waitingSwitch().waiting(Duration.ofSeconds(6)).start();
        etcd.stop(); // The command cannot tell this from the end of a port forward.
        assertThat(brief.fails()).contains("can no longer keep the locks");
    }

    @Test
    void waitingSwitchFailsIfARollbackTakesOver() {
        lock(HELD, HOUR);
        MoveCommand change = switchAndWait();

        MoveCommand back = command("follow", jangada).start();

        assertThat(change.fails()).contains("another migrate command has taken over");
        jangada.put("new", "");
        caughtUp(back);
    }

    private MoveCommand waitingSwitch() {
        return command("switch", etcd).waitingForLeases();
    }

    private MoveCommand switchAndWait() {
        MoveCommand follower = follow(etcd);
        MoveCommand change = waitingSwitch().start();
        await(change, () -> change.says("repoint now"));
        follower.succeeds();
        return change;
    }

    private void lock(long lease, long ttlSeconds) {
        grant(etcd, lease, ttlSeconds);
        put("lock/" + lease, "", lease);
    }

    private void put(String key, String value, long lease) {
        KVGrpc.newBlockingStub(etcd.asRoot())
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)).setLease(lease).build());
    }

    /* Makes a call for each renewal, like a client of the JSON API. */
    private void renew() {
        var stream = LeaseGrpc.newBlockingV2Stub(etcd.asRoot()).leaseKeepAlive();
        assertThat(assertDoesNotThrow(() -> {
            stream.write(LeaseKeepAliveRequest.newBuilder().setID(HELD).build());
            return stream.read().getTTL();
        })).isPositive();
        stream.halfClose();
    }

    private static void revoke(OneMember member) {
        LeaseGrpc.newBlockingStub(member.asRoot())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(HELD).build());
    }

    private Set<Long> leasesOfTarget() {
        return LeaseReader.ids(jangada.side());
    }
}
