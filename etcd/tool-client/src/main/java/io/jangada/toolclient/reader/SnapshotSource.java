// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which member may give a snapshot. Any member sends its state when asked, however old or wrong that is. So the member must first
 * answer a linearizable read, which proves that it has all acknowledged writes. No CORRUPT alarm may name it. And if the snapshot must fit
 * the changes from another member, both must be in one running cluster. Stateless; blocks.
 *
 * <p>A copied cluster can have the same leader ID. So the other member needs a different member ID, and the same term and index. A backup
 * also makes the short comparison with it, and afterwards compares the snapshot's last revision with the source. A copy passes if its
 * last events are equal or compacted, although its users may differ.
 */
public final class SnapshotSource {
    /** All members would refuse this user. */
    private static final Set<Status.Code> OF_THE_USER = Set.of(Status.Code.UNAUTHENTICATED,
            Status.Code.PERMISSION_DENIED, Status.Code.INVALID_ARGUMENT);

    /** A member that is not corrupt. It is current unless its read has failed. */
    private record Checked(String endpoint, Channel channel, StatusResponse status, Status read) {
        String doubt() {
            return endpoint + " cannot confirm with a quorum that it is up to date ("
                    + Refusals.text(read)
                    + ")";
        }

        boolean isFollower() {
            return status.getLeader() != status.getHeader().getMemberId();
        }
    }

    private SnapshotSource() {}

    /** The first fit member of {@code client}. An only endpoint need not be current; {@code warnings} then gets a line. */
    public static SnapshotCall first(EtcdClient client, Consumer<String> warnings) {
        Checked member;
        if (client.endpoints().size() > 1) {
            member = choose(client.endpoints(), endpoint -> check(client, endpoint,
                    client.logIn(endpoint)
                            .orElseThrow(Status.DEADLINE_EXCEEDED::asRuntimeException)),
                    _ -> true);
        } else {
            Channel only = client.channel();
            member = check(client, client.endpoints().getFirst(), only);
        }
        if (!member.read().isOk()) {
            warnings.accept(
                    member.doubt() + ", so the snapshot may be missing acknowledged writes");
        }
        return SnapshotCall.to(member.channel(), member.status());
    }

    /** {@code side} at a fit member, on its existing connections. Takes the leader only if no follower is fit. */
    public static Side preferringFollower(Side side) {
        return choose(side, Checked::isFollower);
    }

    /** The same, but stays at the member of {@code side} if that is fit. Each member of etcd 3.4 has its own password hashes. */
    public static Side preferringSame(Side side) {
        return choose(side, member -> member.endpoint().equals(side.endpoint()));
    }

    private static Side choose(Side side, Predicate<Checked> preferred) {
        StatusResponse before = Calls.unless(Status.Code.UNAVAILABLE, side::freshStatus)
                .orElse(side.status());
        return side.at(choose(side.answeringEndpoints(), endpoint -> {
            Checked member = check(side.client(), endpoint, side.at(endpoint).channel());
            if (member.read().isOk() && !endpoint.equals(side.endpoint())) {
                requirePeer(member.status(), side, before);
            }
            return member;
        }, preferred).endpoint());
    }

    /*
     * A cluster on copies of the disks has the same IDs, and may elect the same leader. But after a linearizable read, a true peer has
     * applied what the source had applied before, and no more than the source has committed afterwards.
     */
    private static void requirePeer(StatusResponse other, Side side, StatusResponse before) {
        side.revision(); // The source may be a follower that lags.
        StatusResponse after = side.freshStatus();
        if (other.getLeader() != after.getLeader()) {
            throw Calls.notYet("the member follows another leader than the " + side.name());
        }
        if (other.getHeader().getMemberId() == after.getHeader().getMemberId()
                || other.getRaftTerm() != after.getRaftTerm()
                || other.getRaftAppliedIndex() < before.getRaftAppliedIndex()
                || other.getRaftAppliedIndex() > after.getRaftIndex()) {
            throw Calls.notYet("the member's ID, Raft term or index does not fit a peer of "
                    + side.endpoint());
        }
    }

    private static Checked choose(List<String> endpoints, Function<String, Checked> check,
            Predicate<Checked> preferred) {
        List<Checked> others = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        int silentCount = 0;
        for (String endpoint : endpoints) {
            try {
                Checked member = check.apply(endpoint);
                if (!member.read().isOk()) {
                    reasons.add(member.doubt());
                } else if (preferred.test(member)) {
                    return member;
                } else {
                    others.add(member);
                }
            } catch (StatusRuntimeException failed) {
                if (OF_THE_USER.contains(failed.getStatus().getCode())
                        || (Calls.isSilence(failed) && ++silentCount == endpoints.size())) {
                    throw failed;
                }
                reasons.add(endpoint + ": " + Refusals.text(failed.getStatus()));
            }
        }
        return others.stream().findFirst().orElseThrow(() -> Calls
                .notYet("no member is up to date and healthy enough to send a snapshot: "
                        + String.join("; ", reasons)));
    }

    /* The status follows the read, so it has the newest alarms. Neither call writes to the log, whose disk may be full. */
    private static Checked check(EtcdClient client, String endpoint, Channel channel) {
        Duration timeout = Duration.ofMillis(client.requestTimeoutMillis());
        Status read = read(channel, timeout);
        StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                .withDeadline(Calls.deadline(timeout))
                .status(StatusRequest.getDefaultInstance());
        if (isCorrupt(status)) {
            throw Calls.failure(Status.DATA_LOSS, "the member has a CORRUPT alarm");
        }
        return new Checked(endpoint, channel, status, read);
    }

    private static Status read(Channel channel, Duration timeout) {
        try {
            KVGrpc.newBlockingStub(channel).withDeadline(Calls.deadline(timeout))
                    .range(RangeRequest.newBuilder().setKey(Side.ZERO).setCountOnly(true).build());
            return Status.OK;
        } catch (StatusRuntimeException failed) {
            if (OF_THE_USER.contains(failed.getStatus().getCode())) {
                throw failed;
            }
            return failed.getStatus();
        }
    }

    /* If no majority agrees, the alarm has ID 0, which etcd omits: then any member may be wrong. A move's fence has no member's ID. */
    private static boolean isCorrupt(StatusResponse status) {
        String alarm = "(memberID:(0|" + Long.toUnsignedString(status.getHeader().getMemberId())
                + ")\\s+)?alarm:CORRUPT\\s*";
        return status.getErrorsList().stream().anyMatch(error -> error.matches(alarm));
    }
}
