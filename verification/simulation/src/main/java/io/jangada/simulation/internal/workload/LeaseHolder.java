// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.simulation.internal.client.Call;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.kit.Stage;
import java.time.Duration;
import java.util.List;

/** Renews a lease with keys for longer than its TTL. Then it revokes the lease, or waits for its expiry. */
final class LeaseHolder {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration INTERVAL = TTL.dividedBy(3);

    private final Script script;
    private final Stage stage;
    private final long lease;
    /** When the client sent the last request that the cluster has confirmed. */
    private long confirmedNanos;
    private long sentNanos;
    private int renewalsLeft = 5;

    private LeaseHolder(Script script, long lease, long askedNanos) {
        this.script = script;
        this.stage = script.stage();
        this.lease = lease;
        confirmedNanos = askedNanos;
    }

    static Job of(Script script) {
        long askedNanos = script.stage().nanos();
        return script.withLease(TTL, lease -> {
            LeaseHolder holder = new LeaseHolder(script, lease, askedNanos);
            return script
                    .send(() -> script.batch("session/", script.chance().oneOf(List.of(1, 128)), 0,
                            lease))
                    .beside(holder::keepAlive)
                    .then(script.chance().once(3) ? holder::awaitExpiry : script.revoke(lease));
        });
    }

    private void keepAlive(Runnable done) {
        script.client().open(LeaseGrpc.getLeaseKeepAliveMethod(), call -> {
            call.listen(response -> renewed(call, response), _ -> stage.later(Client.BACKOFF,
                    renewalsLeft > 0 ? () -> keepAlive(done) : done));
            renew(call);
        });
    }

    private void renew(Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call) {
        sentNanos = stage.nanos();
        call.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    private void renewed(Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call,
            LeaseKeepAliveResponse response) {
        stage.tell("client " + script.client().id() + ": renewed for " + response.getTTL() + " s");
        if (response.getTTL() > 0) {
            confirmedNanos = sentNanos;
            renewalsLeft--;
        } else if (stage.troubleSince(confirmedNanos) == Stage.Trouble.FAULT) {
            checkAge();
            renewalsLeft = 0;
        } else {
            throw stage.broken("a lease that is renewed on time does not expire",
                    "lease " + lease + " is gone");
        }
        if (renewalsLeft == 0) {
            call.cancel();
            return;
        }
        call.pause(); // So the next stream cannot begin before this timer has run.
        stage.later(INTERVAL, () -> {
            renew(call);
            call.resume();
        });
    }

    private void awaitExpiry(Runnable done) {
        script.client().insist(LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(),
                response -> {
                    if (response.getTTL() < 0) {
                        checkAge();
                        done.run();
                    } else {
                        script.checkAnswer(
                                response.getID() == lease
                                        && response.getGrantedTTL() == TTL.toSeconds(),
                                LeaseGrpc.getLeaseTimeToLiveMethod(), response);
                        stage.later(INTERVAL, () -> awaitExpiry(done));
                    }
                });
    }

    private void checkAge() {
        Duration age = Duration.ofNanos(stage.nanos() - confirmedNanos);
        if (age.compareTo(TTL) < 0) {
            throw stage.broken("leases do not expire early",
                    "lease " + lease + " is gone " + age.toMillis() + " ms after a renewal");
        }
    }
}
