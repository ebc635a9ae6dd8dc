// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.election.LeaderKey;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.LeaderResponse;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.election.ResignRequest;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.UnlockRequest;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.internal.client.Call;
import io.jangada.simulation.wire.EtcdWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Clients that compete for one name, through the Lock service or the Election service. Both use the same queue of keys. */
final class Contest {
    /** Longer than any job, so that no holder loses its lease. */
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration HOLD_MAX = Duration.ofMillis(200);
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");

    private final ByteString name;
    private final LeaderRequest who;
    private boolean isHeld;

    Contest(String name) {
        this.name = ByteString.copyFromUtf8(name);
        who = LeaderRequest.newBuilder().setName(this.name).build();
    }

    Job enter(Script script) {
        return script.withLease(TTL,
                lease -> (script.chance().once(2) ? lock(script, lease) : campaign(script, lease))
                        .then(script.revoke(lease)));
    }

    private ByteString key(long lease) {
        return name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease)));
    }

    /* A waiter whose token ends loses its place, and its retry takes a new one. So each attempt may put and delete the key. */
    private void allowPlace(Script script, long lease) {
        Bytes key = EtcdWords.bytes(key(lease));
        script.recorder().allow(new Request.Put(key, Bytes.EMPTY, lease, false));
        script.recorder().allow(new Request.DeleteRange(KeyRange.of(key), false));
    }

    private Job lock(Script script, long lease) {
        return done -> script.client().call(LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(name).setLease(lease).build(),
                () -> allowPlace(script, lease), reply -> {
                    if (reply.isOk()) {
                        script.checkAnswer(reply.value().getKey().equals(key(lease)),
                                LockGrpc.getLockMethod(), reply);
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
        return done -> script.client().call(ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder().setName(name).setLease(lease).build(),
                () -> allowPlace(script, lease), reply -> {
                    if (reply.isOk()) {
                        LeaderKey leader = reply.value().getLeader();
                        script.recorder().allow(new Request.Put(EtcdWords.bytes(leader.getKey()),
                                EtcdWords.bytes(name), lease, false));
                        hold(script)
                                .then(proclaim(script, leader, true))
                                .beside(findLeader(script, lease))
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
        return script.expecting(NOT_LEADER).call(ElectionGrpc.getProclaimMethod(),
                ProclaimRequest.newBuilder().setLeader(leader).setValue(name).build(), reply -> {
                    if (CallChecks.isServed(reply.status()) && reply.isOk() != leads) {
                        throw script.stage().broken("only the elected client proclaims",
                                (leads ? "the leader got " : "a former leader got ")
                                        + reply.status());
                    }
                });
    }

    /** The leader must find its own key. An observer may first see earlier leaders. */
    private Job findLeader(Script script, long lease) {
        Predicate<LeaderResponse> isOwn = leader -> leader.getKv().getKey().equals(key(lease));
        return script.chance().once(3)
                ? done -> script.client().open(ElectionGrpc.getObserveMethod(),
                        call -> follow(script, call, isOwn, done))
                : script.ask(ElectionGrpc.getLeaderMethod(), who, isOwn);
    }

    /** Follows the leaders until the server ends the stream at its deadline. */
    Job observe(Script script) {
        return done -> script.client().openFor(HOLD_MAX.multipliedBy(2),
                ElectionGrpc.getObserveMethod(),
                call -> follow(script, call, _ -> false, done));
    }

    /* Leaders come in the order of their keys' creation. */
    private void follow(Script script, Call<LeaderRequest, LeaderResponse> call,
            Predicate<LeaderResponse> isLast, Runnable done) {
        List<Long> created = new ArrayList<>(List.of(1L));
        call.listen(leader -> {
            var place = leader.getKv();
            script.checkAnswer(
                    place.getKey().equals(key(place.getLease()))
                            && place.getCreateRevision() >= created.getLast(),
                    ElectionGrpc.getObserveMethod(), leader);
            created.add(place.getCreateRevision());
            if (isLast.test(leader)) {
                call.cancel();
            }
        }, status -> {
            script.checkAnswer(!status.isOk(), ElectionGrpc.getObserveMethod(),
                    "the end of its stream");
            done.run();
        });
        call.send(who);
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
