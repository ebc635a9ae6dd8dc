// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.server.internal.health.Report;
import io.jangada.toolclient.connection.EtcdClient;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a running cluster says of itself. It may be etcd or Jangada. Immutable.
 *
 * @param answers the endpoints that have told their status, the leader first. In a split brain, two processes may have one member ID
 * @param silent the endpoints that have not, by endpoint
 * @param members the membership; empty if no member has told it
 * @param refusal why a linearizable read has failed; empty if it has not
 * @param writeRefusal why the list of alarms, which goes through the log, was refused; empty if it was not, or if the read has failed
 * @param alarms the raised alarms, from that list and from the members' status
 * @param disputes the members that follow different leaders
 * @param source the ID of the cluster that this one follows as a standby; otherwise 0
 */
public record Survey(List<Seen> answers, Map<String, Silent> silent, List<Member> members,
        String refusal, String writeRefusal, List<AlarmMember> alarms, List<Dispute> disputes,
        long source) {

    /**
     * A member that has told its status.
     *
     * @param endpoint where
     * @param status its answer
     * @param ahead by at least so much its clock is ahead of this machine's, or behind if negative; empty for etcd, which does not tell
     * @param report its judgement of itself; empty for etcd, which has none
     */
    public record Seen(String endpoint, StatusResponse status, Optional<Duration> ahead,
            Optional<Report> report) {
        long id() {
            return status.getHeader().getMemberId();
        }
    }

    /**
     * An endpoint that has not told its status.
     *
     * @param why the error
     * @param isConnected whether a member runs there, and has refused the call or the log-in, or kept it waiting
     * @param report as much of its judgement as needs no user
     */
    public record Silent(String why, boolean isConnected, Optional<Report> report) {}

    /** Copies the collections. */
    public Survey {
        answers = List.copyOf(answers);
        silent = Map.copyOf(silent);
        members = List.copyOf(members);
        alarms = List.copyOf(alarms);
        disputes = List.copyOf(disputes);
    }

    /** The first answer of each member. */
    public List<Seen> seen() {
        Map<Long, Seen> byId = new LinkedHashMap<>();
        answers.forEach(one -> byId.putIfAbsent(one.id(), one));
        return List.copyOf(byId.values());
    }

    /**
     * Asks the endpoints of {@code etcd}, and then the other members at their client URLs. Changes no data. A call that fails is a part of
     * the survey; only a wrong password ends it. Blocks.
     */
    public static Survey of(EtcdClient etcd) {
        try (Surveyor surveyor = new Surveyor(etcd)) {
            return surveyor.survey();
        }
    }

    /** A time between {@code sent} and {@code answered} proves no difference of the clocks. */
    static Duration ahead(Instant there, Instant sent, Instant answered) {
        if (there.isBefore(sent)) {
            return Duration.between(sent, there);
        }
        return there.isAfter(answered) ? Duration.between(answered, there) : Duration.ZERO;
    }
}
