// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.client.EtcdClient;
import io.jangada.cli.client.Refusals;
import io.jangada.server.trace.RequestTrace;
import io.jangada.server.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What a running cluster says of itself. It may be etcd or Jangada. Immutable.
 *
 * @param seen the members that have answered, each once, the leader first
 * @param silent the endpoints that have not, with the reason
 * @param members the membership; empty if no member has answered
 * @param refusal why a linearizable read has failed; empty if it has not
 * @param alarms the raised alarms; empty without a quorum
 */
public record Survey(List<Seen> seen, Map<String, String> silent, List<Member> members,
        String refusal, List<AlarmMember> alarms) {

    private static final RangeRequest ANY_KEY = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health")).build();

    /**
     * A member that has answered.
     *
     * @param endpoint where
     * @param status its answer
     * @param ahead by at least so much its clock is ahead of this machine's, or behind if negative; empty for etcd, which does not tell
     */
    public record Seen(String endpoint, StatusResponse status, Optional<Duration> ahead) {
        long id() {
            return status.getHeader().getMemberId();
        }
    }

    /** Copies the collections. */
    public Survey {
        seen = List.copyOf(seen);
        silent = Map.copyOf(silent);
        members = List.copyOf(members);
        alarms = List.copyOf(alarms);
    }

    /**
     * Asks the endpoints of {@code etcd}, and then the other members at their client URLs. Changes nothing. Blocks.
     *
     * @throws StatusRuntimeException if the user may not list the members or the alarms
     */
    public static Survey of(EtcdClient etcd) {
        Map<Long, Seen> seen = new LinkedHashMap<>();
        Map<String, String> silent = new LinkedHashMap<>();
        etcd.endpoints().forEach(endpoint -> ask(etcd, endpoint, seen, silent));
        if (seen.isEmpty()) {
            return new Survey(List.of(), silent, List.of(), "", List.of());
        }
        List<Member> members = members(etcd, leaderFirst(seen).getFirst());
        for (Member member : members) {
            for (String url : member.getClientURLsList()) {
                if (!seen.containsKey(member.getID()) && !silent.containsKey(url)) {
                    ask(etcd, url, seen, silent);
                }
            }
        }
        // Once more, without the waits for silent members in between: only then can the indexes be compared.
        List<String> answering = leaderFirst(seen);
        Map<Long, Seen> again = new LinkedHashMap<>();
        answering.forEach(endpoint -> ask(etcd, endpoint, again, silent));
        try (EtcdClient voter = etcd.of(List.of(answering.getFirst()))) {
            String refusal = read(voter);
            return new Survey(List.copyOf(again.values()), silent, members, refusal,
                    refusal.isEmpty()
                            ? voter.maintenance().alarm(AlarmRequest.getDefaultInstance())
                                    .getAlarmsList()
                            : List.of());
        }
    }

    /** The endpoints, by how likely they are to serve: the leader, the voters that know one, the rest. */
    private static List<String> leaderFirst(Map<Long, Seen> seen) {
        return seen.values().stream()
                .sorted(Comparator.comparing((Seen one) -> one.status().getIsLearner())
                        .thenComparing(one -> one.status().getLeader() == 0)
                        .thenComparing(one -> one.status().getLeader() != one.id()))
                .map(Seen::endpoint).toList();
    }

    private static List<Member> members(EtcdClient etcd, String endpoint) {
        try (EtcdClient one = etcd.of(List.of(endpoint))) {
            return one.cluster().memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList();
        }
    }

    private static void ask(EtcdClient etcd, String endpoint, Map<Long, Seen> seen,
            Map<String, String> silent) {
        try (EtcdClient one = etcd.of(List.of(endpoint))) {
            try {
                Seen member = status(one, endpoint);
                seen.putIfAbsent(member.id(), member);
            } catch (StatusRuntimeException refused) {
                if (!isAway(refused.getStatus())) {
                    throw refused;
                }
                silent.put(endpoint, one.unreachable().stream().findFirst()
                        .orElse(endpoint + ": " + Refusals.text(refused.getStatus())));
            }
        }
    }

    private static boolean isAway(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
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
                        .map(trace -> ahead(Instant.parse(trace.begun()), sent, answered)));
    }

    /** A time between {@code sent} and {@code answered} proves no difference of the clocks. */
    static Duration ahead(Instant there, Instant sent, Instant answered) {
        if (there.isBefore(sent)) {
            return Duration.between(sent, there);
        }
        return there.isAfter(answered) ? Duration.between(answered, there) : Duration.ZERO;
    }

    /** Returns the reason if the read gets no answer. Other refusals, as for lack of permission, do not come from a lost quorum. */
    private static String read(EtcdClient etcd) {
        try {
            etcd.kv().range(ANY_KEY);
            return "";
        } catch (StatusRuntimeException refused) {
            return isAway(refused.getStatus()) ? Refusals.text(refused.getStatus()) : "";
        }
    }
}
