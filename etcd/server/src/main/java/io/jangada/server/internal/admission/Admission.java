// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.internal.call.ReadGate;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Applies a method's row to the member's state, for one call. Each refusal is null if the call may go on. Immutable. */
final class Admission implements ReadGate {
    private static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> API_VERSION = Metadata.Key.of("client-api-version",
            Metadata.ASCII_STRING_MARSHALLER);
    /** gRPC for Java replaces each byte that is not ASCII by this character. So unlike etcd, a member refuses valid UTF-8 too. */
    private static final char NOT_ASCII = '\uFFFD';
    private static final Status FILLING = Status.UNAVAILABLE
            .withDescription("jangada: a snapshot is filling this standby");
    private static final Status READ_ONLY = Status.FAILED_PRECONDITION
            .withDescription("jangada: this cluster is a standby, and refuses writes");
    private static final Status STALE = Status.FAILED_PRECONDITION
            .withDescription("jangada: this cluster is a standby, and refuses linearizable reads");
    /** Clients retry this code, and the switch may yet be aborted. */
    private static final Status SWITCHING = Status.UNAVAILABLE
            .withDescription("jangada: a switch to another cluster has closed this one");
    /** The reads with which tools test a member's quorum: of {@code etcdctl endpoint health} and {@code doctor}, and of {@code snapshot save}. */
    private static final List<RangeRequest> PROBES = List.of(
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build(),
            RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).setCountOnly(true)
                    .build());

    private final MemberState member;
    private final ApiMethod method;
    private final boolean beganOnLearner;
    private final boolean isOfTool;
    private final boolean ignoresStandby;

    Admission(MemberState member, ApiMethod method, Metadata headers) {
        this.member = member;
        this.method = method;
        beganOnLearner = member.isLearner();
        isOfTool = headers.containsKey(Restrictions.READS_UNFINISHED);
        ignoresStandby = isOfTool && isStandby();
    }

    /** Whether the client would rather move to another member than wait for a leader. */
    static boolean requiresLeader(Metadata headers) {
        return "true".equals(headers.get(HAS_LEADER));
    }

    /** The first reason against beginning the call. */
    @Nullable
    Status refusalOfCall(Metadata headers) {
        if (!member.hasLeader() && requiresLeader(headers)) {
            return EtcdError.NO_LEADER.status();
        }
        String version = headers.get(API_VERSION);
        if (version != null && version.indexOf(NOT_ASCII) >= 0) {
            return EtcdError.INVALID_CLIENT_API_VERSION.status();
        }
        if (beganOnLearner && method.onLearner() == ApiMethod.OnLearner.NO) {
            return EtcdError.NOT_SUPPORTED_FOR_LEARNER.status();
        }
        return restriction();
    }

    @Nullable
    Status refusalOfRequest(Object request) {
        return beganOnLearner && method.onLearner() == ApiMethod.OnLearner.SERIALIZABLE
                && !(request instanceof RangeRequest range && range.getSerializable())
                        ? EtcdError.NOT_SUPPORTED_FOR_LEARNER.status()
                        : null;
    }

    @Override
    public Optional<Status> refusalOfRead(Object request) {
        if ((!isStandby() && !member.isFenced()) || isOfTool || PROBES.contains(request)) {
            return Optional.empty();
        }
        return Optional.of(isStandby() ? STALE : SWITCHING);
    }

    /** The reason among the {@link Restrictions}, which also end an open stream. */
    @Nullable
    Status restriction() {
        if (member.hasLoss() && (method.onCorrupt() == ApiMethod.OnCorrupt.NO
                || method.onStandby() == ApiMethod.OnStandby.FILLED)) {
            return EtcdError.NO_LEADER.status(); // Clients retry this error on another member.
        }
        Status ofStandby = refusalOfStandby();
        return ofStandby == null && member.isCorrupt()
                && method.onCorrupt() == ApiMethod.OnCorrupt.NO
                        ? EtcdError.CORRUPT.status()
                        : ofStandby;
    }

    /**
     * The status with which a unary call ends. A standby names the reason why its state machine has refused a write. And a read may have
     * waited for entries that begin a fill; the client drops the response of a call that ends with an error.
     */
    Status finalStatus(Status ofService) {
        boolean wasWrite = isStandby() && !ignoresStandby
                && Objects.equals(ofService.getDescription(),
                        EtcdError.NOT_CAPABLE.status().getDescription());
        return wasWrite ? READ_ONLY : Objects.requireNonNullElse(refusalOfStandby(), ofService);
    }

    private @Nullable Status refusalOfStandby() {
        if (ignoresStandby) {
            return null;
        }
        return switch (method.onStandby()) {
            case YES -> null;
            case NO -> isStandby() ? READ_ONLY : refusalOfFence();
            case FILLED -> member.standby().getFilledTo().isEmpty() ? null : FILLING;
        };
    }

    /* The other cluster opens before this one becomes a standby, and knows nothing of a renewal here. */
    private @Nullable Status refusalOfFence() {
        return member.isFenced() ? SWITCHING : null;
    }

    private boolean isStandby() {
        return member.standby().getSource() != 0;
    }

    /** Wakes a lazy member if the call sees its state. Returns what a request must wait for; null if nothing. */
    @Nullable
    CompletableFuture<?> wake() {
        boolean seesState = switch (method.effect()) {
            case WRITE -> false;
            case RENEWAL -> member.checksPermissions();
            case SCAN, READ, MIXED -> true;
        };
        CompletableFuture<?> caughtUp = seesState ? member.read() : null;
        return caughtUp == null || caughtUp.isDone() ? null : caughtUp;
    }
}
