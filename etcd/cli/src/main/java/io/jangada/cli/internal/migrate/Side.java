// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.StandbyState;
import io.jangada.cli.client.EtcdClient;
import io.jangada.server.apply.internal.Fences;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The source or the target, with a connection to one of its members. For one thread. */
final class Side {
    /** As the key and the end of a range: all keys. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    /** A token lasts five minutes by default (etcd: simpleTokenTTLDefault, DefaultTTL), and a snapshot or a fill can take longer. */
    private static final Duration LOGIN_AGE_MAX = Duration.ofMinutes(1);

    private final String name;
    private final EtcdClient client;
    private final LongSupplier nanos;
    /** Null before the first connection. */
    private @Nullable Member member;
    private boolean isJangada;
    private long knownCompactRevision = 1;

    private record Member(String endpoint, Channel channel, StatusResponse status,
            long loginNanos) {
        boolean leads() {
            return status.getLeader() == status.getHeader().getMemberId();
        }
    }

    Side(String name, EtcdClient client, LongSupplier nanos) {
        this.name = name;
        this.client = client;
        this.nanos = nanos;
    }

    /** The same cluster, for another thread to connect to. */
    Side copy() {
        return new Side(name, client, nanos);
    }

    /** Logs in at the leader or, if the endpoints lack it, at a member that has one. */
    void connect() {
        connect(Member::leads);
    }

    /** The same cluster at a member that does not lead, if there is one: for work that holds a member up. */
    Side atFollower() {
        Side other = copy();
        other.connect(one -> !one.leads());
        return other;
    }

    /** The same cluster at each other endpoint that answers. */
    List<Side> atOtherMembers() {
        return client.endpoints().stream().filter(one -> !one.equals(member().endpoint()))
                .flatMap(one -> ask(one).stream()).map(one -> {
                    Side other = copy();
                    other.member = one;
                    return other;
                }).toList();
    }

    int endpointCount() {
        return client.endpoints().size();
    }

    private void connect(Predicate<Member> isPreferred) {
        client.connectAgain();
        Member best = null;
        StatusRuntimeException failure = null;
        for (Iterator<String> all = client.endpoints().iterator(); all.hasNext()
                && (best == null || !isPreferred.test(best));) {
            try {
                best = ask(all.next()).filter(one -> !one.status().getIsLearner()).orElse(best);
            } catch (StatusRuntimeException refused) {
                failure = refused;
            }
        }
        if (best == null) {
            throw failure != null
                    ? failure
                    : Calls.notYet("no member of the " + name + " answers: "
                            + String.join("; ", client.unreachable()));
        }
        member = best;
        isJangada = Calls.unless(Status.Code.UNIMPLEMENTED, this::standby).isPresent();
    }

    private Optional<Member> ask(String endpoint) {
        return client.logIn(endpoint).map(plain -> {
            Channel channel = ClientInterceptors.intercept(plain,
                    new SideInterceptor(name, client.requestTimeoutMillis()));
            return new Member(endpoint, channel, MaintenanceGrpc.newBlockingStub(channel)
                    .status(StatusRequest.getDefaultInstance()), nanos.getAsLong());
        });
    }

    private Member member() {
        return Objects.requireNonNull(member, "not connected");
    }

    String name() {
        return name;
    }

    /** The connection for the next calls. Logs in again if the token is old. */
    Channel channel() {
        if (nanos.getAsLong() - member().loginNanos() > LOGIN_AGE_MAX.toNanos()) {
            member = ask(member().endpoint()).orElseThrow(() -> Calls
                    .notYet("the " + name + " does not answer at " + member().endpoint()));
        }
        return member().channel();
    }

    /** The member's status at the last log-in. */
    StatusResponse status() {
        return member().status();
    }

    long clusterId() {
        return status().getHeader().getClusterId();
    }

    /** Whether the cluster can be a standby. An earlier release of Jangada cannot, and counts as etcd. */
    boolean isJangada() {
        return isJangada;
    }

    boolean isEtcd34() {
        return status().getVersion().startsWith("3.4.");
    }

    Optional<String> metrics() {
        return client.metrics(member().endpoint());
    }

    /** The value of a metric without labels; empty if the member does not tell it. */
    Optional<Long> metric(String metric) {
        return metrics()
                .flatMap(text -> Pattern.compile("(?m)^" + metric + " (\\d[\\d.eE+]*)$")
                        .matcher(text).results().findFirst())
                .map(found -> (long) Double.parseDouble(found.group(1)));
    }

    RangeResponse range(RangeRequest.Builder request) {
        return KVGrpc.newBlockingStub(channel()).range(request.build());
    }

    /** The current revision. This read is linearizable, so the member's other answers are at least as new afterwards. */
    long revision() {
        return range(RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true)).getHeader()
                .getRevision();
    }

    /** The oldest revision that is not compacted. No cheap call tells it, so this searches for it. */
    long compactRevision() {
        long high = revision();
        long low = Math.min(knownCompactRevision, high);
        for (long probe = low; low < high; probe = low + (high - low) / 2) {
            RangeRequest.Builder read = RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true)
                    .setSerializable(true).setRevision(probe);
            if (Calls.unless(Status.Code.OUT_OF_RANGE, () -> range(read)).isPresent()) {
                high = probe;
            } else {
                low = probe + 1;
            }
        }
        knownCompactRevision = low;
        return low;
    }

    /** The raised alarms. The question goes through the cluster's log. */
    List<AlarmMember> alarms() {
        return alarm(AlarmAction.GET, AlarmMember.getDefaultInstance());
    }

    List<AlarmMember> alarm(AlarmAction action, AlarmMember alarm) {
        return MaintenanceGrpc.newBlockingStub(channel()).alarm(
                AlarmRequest.newBuilder().setAction(action).setAlarm(alarm.getAlarm())
                        .setMemberID(alarm.getMemberID()).build())
                .getAlarmsList();
    }

    /** The fences of switches from this cluster to {@code other}. */
    List<AlarmMember> fencesTo(Side other) {
        return alarms().stream().filter(alarm -> Fences.leadsTo(other.clusterId(), alarm)).toList();
    }

    /** The ID of the cluster of which this one is a standby; 0 for none, and for etcd. */
    long followed() {
        return isJangada ? standby().getRecord().getSource() : 0;
    }

    StandbyState standby() {
        return StandbyGrpc.newBlockingStub(channel()).get(StandbyQuery.getDefaultInstance());
    }

    StandbyState change(StandbyChange.Builder change) {
        StandbyState state = StandbyGrpc.newBlockingStub(channel()).change(change.build());
        if (!state.getRefusal().isEmpty()) {
            throw Calls.failure(Status.FAILED_PRECONDITION,
                    "the " + name + " refuses: " + state.getRefusal());
        }
        return state;
    }
}
