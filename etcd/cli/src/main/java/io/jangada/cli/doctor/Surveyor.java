// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.doctor.Survey.Seen;
import io.jangada.cli.doctor.Survey.Silent;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.health.Report;
import io.jangada.server.internal.health.Report.Lineage;
import io.jangada.server.internal.trace.RequestTrace;
import io.jangada.server.internal.trace.Trace;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes the calls of one {@link Survey}, with one connection and one log-in for each endpoint. Used by one thread; blocks. */
final class Surveyor implements LeaderComparison.Calls, AutoCloseable {
    private static final RangeRequest ANY_KEY = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health")).build();
    /** An alarm among the errors of a status (etcd: maintenanceServer.Status). The ID is left out if it is 0. */
    private static final Pattern ALARM = Pattern
            .compile("(?:memberID:(\\d{1,20})\\s+)?alarm:(NOSPACE|CORRUPT)\\s*");

    private final EtcdClient etcd;
    private final Map<String, EtcdClient> clients = new HashMap<>();
    private final Map<String, Seen> seen = new LinkedHashMap<>();
    private final Map<String, Silent> silent = new LinkedHashMap<>();
    private final Set<AlarmMember> alarms = new LinkedHashSet<>();

    Surveyor(EtcdClient etcd) {
        this.etcd = etcd;
    }

    Survey survey() {
        etcd.requireEndpoints();
        etcd.endpoints().forEach(this::ask);
        List<Member> members = members();
        for (Member member : members) {
            for (String url : member.getClientURLsList()) {
                if (seen.values().stream().noneMatch(one -> one.id() == member.getID())
                        && !silent.containsKey(url)) {
                    ask(url);
                }
            }
        }
        List<String> answering = leaderFirst();
        String refusal = answering.isEmpty() ? "" : read(answering.getFirst());
        // This call also makes each member force its log, so that an idle member notices a slow disk.
        String writeRefusal = answering.isEmpty() || !refusal.isEmpty()
                ? ""
                : listAlarms(answering.getFirst());
        // Once more, without the waits in between: only then can the indexes be compared.
        seen.clear();
        answering.forEach(this::ask);
        seen.values().forEach(one -> alarms.addAll(alarms(one.status())));
        List<Dispute> disputes = new LeaderComparison(this).disputes(List.copyOf(seen.values()));
        List<Seen> answers = seen.values().stream().map(this::withReport).toList();
        return new Survey(answers, silent, members, refusal, writeRefusal, List.copyOf(alarms),
                disputes, answers.isEmpty() ? 0 : source(answers.getFirst()));
    }

    private EtcdClient client(String endpoint) {
        return clients.computeIfAbsent(endpoint, _ -> etcd.of(List.of(endpoint)));
    }

    private void ask(String endpoint) {
        EtcdClient one;
        try {
            one = client(endpoint);
        } catch (IllegalArgumentException malformed) { // A member may advertise any text as its URL.
            silent.put(endpoint,
                    new Silent(endpoint + ": " + malformed.getMessage(), false, Optional.empty()));
            return;
        }
        try {
            seen.put(endpoint, status(one, endpoint));
        } catch (StatusRuntimeException refused) {
            silent.put(endpoint, new Silent(one.unreachable().stream().findFirst()
                    .orElse(endpoint + ": " + Refusals.text(refused.getStatus())),
                    one.isConnected(endpoint),
                    one.levels(endpoint).flatMap(Report::parse)));
        }
    }

    /* The timeline of a call has the member's time of day at its start. */
    private static Seen status(EtcdClient etcd, String endpoint) {
        Metadata wanted = new Metadata();
        wanted.put(RequestTrace.WANTED, "true");
        AtomicReference<@Nullable Metadata> trailers = new AtomicReference<>();
        var maintenance = etcd.maintenance(endpoint).withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(wanted),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
        Instant sent = Instant.now();
        StatusResponse status = maintenance.status(StatusRequest.getDefaultInstance());
        Instant answered = Instant.now();
        Metadata received = trailers.get();
        return new Seen(endpoint, status,
                Optional.ofNullable(received == null ? null : received.get(RequestTrace.TIMELINE))
                        .map(json -> Trace.parse(new String(json, StandardCharsets.UTF_8)))
                        .map(trace -> Survey.ahead(Instant.parse(trace.begun()), sent, answered)),
                Optional.empty());
    }

    /** The endpoints, by how likely they are to serve: the newest leader, the voters that know one, the rest. */
    private List<String> leaderFirst() {
        return seen.values().stream()
                .sorted(Comparator.comparing((Seen one) -> one.status().getIsLearner())
                        .thenComparing(one -> one.status().getLeader() == 0)
                        .thenComparingLong(one -> -one.status().getRaftTerm())
                        .thenComparing(one -> one.status().getLeader() != one.id()))
                .map(Seen::endpoint).toList();
    }

    /** The membership from the first member that tells it. A learner does not. */
    private List<Member> members() {
        for (String endpoint : leaderFirst()) {
            try {
                return client(endpoint).cluster().memberList(MemberListRequest.getDefaultInstance())
                        .getMembersList();
            } catch (StatusRuntimeException _) {
                // The next member may tell. If none does, the report says so.
            }
        }
        return List.of();
    }

    /** Returns the reason if the read gets no answer. Other refusals, as for lack of permission, do not come from a lost quorum. */
    private String read(String endpoint) {
        try {
            client(endpoint).kv().range(ANY_KEY);
            return "";
        } catch (StatusRuntimeException refused) {
            return isAway(refused.getStatus()) && !isOfLearner(refused)
                    ? Refusals.text(refused.getStatus())
                    : "";
        }
    }

    /* Behind a proxy, another member may answer each call. */
    @Override
    public Optional<Seen> again(Seen member) {
        try {
            return Optional.of(status(client(member.endpoint()), member.endpoint()))
                    .filter(now -> now.id() == member.id());
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    @Override
    public boolean reads(Seen member) {
        try {
            return client(member.endpoint()).kv().range(ANY_KEY).getHeader()
                    .getMemberId() == member.id();
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                    && readsMembers(member);
        }
    }

    /* Any user may list the members. etcd 3.4 ignores the flag, but it denies a range only after a quorum has confirmed the read. */
    private boolean readsMembers(Seen member) {
        try {
            return client(member.endpoint()).cluster()
                    .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                    .getHeader().getMemberId() == member.id();
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    /** The cluster that {@code member} follows as a standby; otherwise 0. */
    private static long source(Seen member) {
        return member.report().map(Report::lineage).orElse(Lineage.UNKNOWN).source();
    }

    /** Returns the reason if the call fails for another reason than the user's permissions, or a learner. */
    private String listAlarms(String endpoint) {
        try {
            alarms.addAll(client(endpoint).maintenance().alarm(AlarmRequest.getDefaultInstance())
                    .getAlarmsList());
            return "";
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                    || isOfLearner(refused)
                            ? ""
                            : Refusals.text(refused.getStatus());
        }
    }

    private static boolean isAway(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    private static boolean isOfLearner(StatusRuntimeException refused) {
        return Refusals.text(refused.getStatus())
                .equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.status().getDescription());
    }

    static List<AlarmMember> alarms(StatusResponse status) {
        return status.getErrorsList().stream().map(ALARM::matcher).filter(Matcher::matches)
                .map(found -> AlarmMember.newBuilder().setAlarm(AlarmType.valueOf(found.group(2)))
                        .setMemberID(found.group(1) == null
                                ? 0
                                : new BigInteger(found.group(1)).longValue())
                        .build())
                .toList();
    }

    private Seen withReport(Seen member) {
        EtcdClient one = client(member.endpoint());
        Optional<String> json;
        try {
            json = Optional.of(one.findings(member.endpoint()));
        } catch (StatusRuntimeException refused) {
            json = refused.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? Optional.empty()
                    : one.levels(member.endpoint());
        }
        return new Seen(member.endpoint(), member.status(), member.ahead(),
                json.flatMap(Report::parse));
    }

    @Override
    public void close() {
        clients.values().forEach(EtcdClient::close);
    }
}
