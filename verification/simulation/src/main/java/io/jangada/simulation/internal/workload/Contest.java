// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.election.LeaderKey;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.election.ResignRequest;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.UnlockRequest;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.wire.EtcdWords;
import java.time.Duration;

/** Clients that compete for one name, through the Lock service or the Election service. Both use the same queue of keys. */
final class Contest {
    /** Longer than any job, so that no holder loses its lease. */
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration HOLD_MAX = Duration.ofMillis(200);

    private final ByteString name;
    private boolean isHeld;

    Contest(String name) {
        this.name = ByteString.copyFromUtf8(name);
    }

    Job enter(Script script) {
        return script.withLease(TTL,
                lease -> (script.chance().once(2) ? lock(script, lease) : campaign(script, lease))
                        .then(script.revoke(lease)));
    }

    /* A waiter whose token ends loses its place, and its retry takes a new one. So each attempt may put and delete the key. */
    private void allowPlace(Script script, long lease) {
        Bytes key = Bytes.utf8(name.toStringUtf8() + "/" + Long.toHexString(lease));
        script.recorder().allow(new Request.Put(key, Bytes.EMPTY, lease, false));
        script.recorder().allow(new Request.DeleteRange(KeyRange.of(key), false));
    }

    private Job lock(Script script, long lease) {
        return done -> script.client().call(LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(name).setLease(lease).build(),
                () -> allowPlace(script, lease), reply -> {
                    if (reply.isOk()) {
                        hold(script)
                                .then(script
                                        .call(LockGrpc.getUnlockMethod(),
                                                UnlockRequest.newBuilder()
                                                        .setKey(reply.value().getKey()).build()))
                                .start(done);
                    } else {
                        done.run();
                    }
                });
    }

    private Job campaign(Script script, long lease) {
        LeaderRequest who = LeaderRequest.newBuilder().setName(name).build();
        return done -> script.client().call(ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder().setName(name).setLease(lease).build(),
                () -> allowPlace(script, lease), reply -> {
                    if (reply.isOk()) {
                        LeaderKey leader = reply.value().getLeader();
                        script.recorder().allow(new Request.Put(EtcdWords.bytes(leader.getKey()),
                                EtcdWords.bytes(name), lease, false));
                        hold(script)
                                .then(proclaim(script, leader, true))
                                .beside(script.call(ElectionGrpc.getLeaderMethod(), who))
                                .then(resign(script, leader))
                                .start(done);
                    } else {
                        done.run();
                    }
                });
    }

    private Job resign(Script script, LeaderKey leader) {
        return done -> script.client().call(ElectionGrpc.getResignMethod(),
                ResignRequest.newBuilder().setLeader(leader).build(), reply -> {
                    if (reply.isOk()) {
                        proclaim(script, leader, false).start(done);
                    } else {
                        done.run();
                    }
                });
    }

    private Job proclaim(Script script, LeaderKey leader, boolean leads) {
        return script.call(ElectionGrpc.getProclaimMethod(),
                ProclaimRequest.newBuilder().setLeader(leader).setValue(name).build(), reply -> {
                    if (CallChecks.isServed(reply.status()) && reply.isOk() != leads) {
                        throw script.stage().broken("only the elected client proclaims",
                                (leads ? "the leader got " : "a former leader got ")
                                        + reply.status());
                    }
                });
    }

    /** Follows the leaders for a moment. */
    Job observe(Script script) {
        return done -> script.client().open(ElectionGrpc.getObserveMethod(), call -> {
            call.listen(leader -> {}, status -> done.run());
            call.send(LeaderRequest.newBuilder().setName(name).build());
            script.stage().later(HOLD_MAX.multipliedBy(2), call::cancel);
        });
    }

    private Job hold(Script script) {
        return done -> {
            if (isHeld) {
                throw script.stage().broken("a lock has one holder", "client "
                        + script.client().id() + " is the second of " + name.toStringUtf8());
            }
            isHeld = true;
            script.sleep(HOLD_MAX).start(() -> {
                isHeld = false;
                done.run();
            });
        };
    }
}
