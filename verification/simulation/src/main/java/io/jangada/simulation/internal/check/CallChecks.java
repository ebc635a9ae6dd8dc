// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks how one call or stream ends. Its request, its caller, the run's settings or the run's trouble must explain any error. */
public final class CallChecks {
    /** Far above a few round trips, and far below the timeout of a lost proposal. */
    private static final Duration WRITE_MAX = Duration.ofSeconds(2);
    private static final Set<String> WRITES = Set.of("Put", "Txn", "DeleteRange", "LeaseGrant",
            "LeaseRevoke");
    private static final Status LOST_PLACE = Status.UNKNOWN
            .withDescription("mutex: session is expired");

    private final Stage stage;
    private final String method;
    private final List<Status> expected;
    private final boolean requiresLeader;
    private final long callNanos;

    /** The call begins now. Its caller has reasons for the {@code expected} errors. */
    public CallChecks(Stage stage, MethodDescriptor<?, ?> method, List<Status> expected,
            boolean requiresLeader) {
        this.stage = stage;
        this.method = String.valueOf(method.getBareMethodName());
        this.expected = expected;
        this.requiresLeader = requiresLeader;
        callNanos = stage.nanos();
    }

    /** Whether a member has decided on the request itself. */
    public static boolean isServed(Status status) {
        return !isTransient(status) && !is(status, EtcdError.NO_SPACE);
    }

    /** Whether both have the same code and text. */
    public static boolean areSame(Status one, Status other) {
        return one.getCode() == other.getCode()
                && String.valueOf(one.getDescription()).equals(other.getDescription());
    }

    private static boolean is(Status status, EtcdError... errors) {
        return Stream.of(errors).anyMatch(error -> areSame(status, error.status()));
    }

    private static boolean isTransient(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.CANCELLED
                || is(status, EtcdError.NEVER_PROPOSED, EtcdError.TOO_MANY_REQUESTS);
    }

    /** The server or the connection ends the call now. */
    public void ended(Status status) {
        Stage.Trouble trouble = stage.troubleSince(callNanos);
        boolean isWrite = WRITES.contains(method);
        if (trouble == Stage.Trouble.NONE && isWrite && took().compareTo(WRITE_MAX) > 0) {
            throw broken("a healthy cluster holds up no write", status);
        }
        if (status.isOk() || isExpected(status)) {
            return;
        }
        if (!isTransient(status) && !mayFollowTrouble(status)) {
            throw broken("every error has a cause", status);
        }
        if (trouble == Stage.Trouble.NONE) {
            throw broken("a healthy cluster fails no call", status);
        }
        if (trouble == Stage.Trouble.CLEAN_STOP && isWrite && !requiresLeader) {
            throw broken("a clean stop fails no write", status);
        }
    }

    private boolean isExpected(Status status) {
        return expected.stream().anyMatch(one -> areSame(status, one))
                || Stream.of(EtcdError.values()).anyMatch(
                        error -> areSame(status, error.status())
                                && stage.explains(error, callNanos));
    }

    /* A waiter's earlier attempt may delete its key late. A change of members may meet a lagging member, or a new leader. */
    private boolean mayFollowTrouble(Status status) {
        return switch (method) {
            case "Lock" -> areSame(status, LOST_PLACE);
            case "Campaign" -> is(status, EtcdError.LEASE_NOT_FOUND);
            case "MemberAdd", "MemberUpdate", "MemberPromote", "MemberRemove" ->
                is(status, EtcdError.NOT_LEADER, EtcdError.MEMBER_NOT_FOUND,
                        EtcdError.MEMBER_EXISTS);
            default -> false;
        };
    }

    private Duration took() {
        return Duration.ofNanos(stage.nanos() - callNanos);
    }

    private RuntimeException broken(String promise, Status status) {
        return stage.broken(promise,
                method + " ended after " + took().toMillis() + " ms with " + status);
    }
}
