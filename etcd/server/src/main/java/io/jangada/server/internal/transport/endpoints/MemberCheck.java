// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.health.MissingFounders;
import io.jangada.server.internal.health.Readiness;
import io.jangada.server.internal.member.LocalMember;
import java.util.List;
import java.util.function.Consumer;

/**
 * The checks of a member's health, with the names that probes use (etcd: health.go). A check answers with the problem, or with an empty
 * text: now, or later on any thread.
 */
public enum MemberCheck {
    /** A CORRUPT alarm is raised. */
    DATA_CORRUPTION("data_corruption"),
    /** This member can read its own store. */
    SERIALIZABLE_READ("serializable_read"),
    /** A quorum confirms a read. */
    LINEARIZABLE_READ("linearizable_read"),
    /** This member counts for the quorum: see {@link Readiness}. It follows the read, which brings the membership up to date. */
    NON_LEARNER("non_learner");

    private static final ByteString ANY_KEY = ByteString.copyFrom(new byte[1]);

    private final String label;

    MemberCheck(String label) {
        this.label = label;
    }

    /** The name in paths and answers. */
    String label() {
        return label;
    }

    /** Runs this check as one of the checks of {@code probe}. */
    void ask(LocalMember member, List<MemberCheck> probe, Consumer<String> answer) {
        switch (this) {
            case DATA_CORRUPTION -> answer.accept(alarms(member).contains(AlarmType.CORRUPT)
                    ? "alarm activated: CORRUPT"
                    : "");
            case SERIALIZABLE_READ -> answer.accept(localRead(member));
            case LINEARIZABLE_READ -> member.readIndex(() -> answer.accept(localRead(member)),
                    error -> answer.accept("range error: " + error.status().getDescription()));
            case NON_LEARNER -> answer.accept(vote(member, probe));
        }
    }

    /*
     * A member that starts alone cannot learn whether it may vote. It still passes a probe that needs no quorum, as etcd does, because the
     * start of the next member may depend on that probe.
     */
    private static String vote(LocalMember member, List<MemberCheck> probe) {
        RaftStatus status = member.status();
        if (!Readiness.isVoter(status)) {
            return "this member is a learner";
        }
        boolean needsVote = status.leader() != 0 || probe.contains(LINEARIZABLE_READ);
        if (member.hasLoss() || (needsVote && !status.votes())) {
            return MissingFounders.of(member).judge("this member")
                    .map(found -> found.text() + ". " + found.advice())
                    .orElse("this member does not vote yet");
        }
        // Scripts look a ready member up by its name. etcd answers no probe before it has published that.
        return probe.contains(LINEARIZABLE_READ) && !status.stopped() && !member.hasPublished()
                ? "this member has not published its name yet"
                : "";
    }

    /** The alarms that are raised in the cluster. */
    static List<AlarmType> alarms(LocalMember member) {
        try (ReadView view = member.store().view()) {
            return Members.alarms(view).stream().map(AlarmMember::getAlarm)
                    .filter(alarm -> alarm != AlarmType.NONE).toList();
        }
    }

    private static String localRead(LocalMember member) {
        if (member.status().stopped()) {
            return "range error: etcdserver: server stopped";
        }
        try (ReadView view = member.store().view()) {
            var _ = view.get(ANY_KEY);
            return "";
        } catch (CorruptStoreException damaged) {
            return "range error: " + damaged.getMessage();
        }
    }
}
