// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.error.EtcdError;
import io.jangada.simulation.internal.kit.Stage;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/** Checks how a call ends if its client waits for it, and no fault overlaps it. */
public final class CallChecks {
    /** Far above a few round trips, and far below the timeout of a lost proposal. */
    private static final Duration WRITE_MAX = Duration.ofSeconds(2);
    private static final Set<String> WRITES = Set.of("Put", "Txn", "DeleteRange", "LeaseGrant",
            "LeaseRevoke");
    /** The request or the stored data explain these codes. */
    private static final Set<Status.Code> SERVED = Set.of(Status.Code.OK,
            Status.Code.INVALID_ARGUMENT, Status.Code.NOT_FOUND,
            Status.Code.OUT_OF_RANGE, Status.Code.FAILED_PRECONDITION,
            Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);

    /** They also explain these errors, which have the code UNKNOWN, as in etcd. */
    private static final Set<String> SERVED_MESSAGES = Set.of("election: not leader",
            String.valueOf(EtcdError.NO_PASSWORD_USER.status().getDescription()));

    private CallChecks() {}

    /** Whether a member has decided on the request itself. */
    public static boolean isServed(Status status) {
        return SERVED.contains(status.getCode())
                || SERVED_MESSAGES.contains(String.valueOf(status.getDescription()));
    }

    /** Checks a call that began at {@code callNanos} and ends now. */
    public static void ended(Stage stage, MethodDescriptor<?, ?> method, long callNanos,
            Status status) {
        Stage.Trouble trouble = stage.troubleSince(callNanos);
        Duration took = Duration.ofNanos(stage.nanos() - callNanos);
        boolean isWrite = WRITES.contains(method.getBareMethodName());
        boolean isServed = isServed(status);
        Supplier<String> how = () -> method.getBareMethodName() + " ended after " + took.toMillis()
                + " ms with " + status;
        if (trouble == Stage.Trouble.CLEAN_STOP && isWrite && !isServed) {
            throw stage.broken("a clean stop fails no write", how.get());
        }
        if (trouble == Stage.Trouble.NONE && isWrite && took.compareTo(WRITE_MAX) > 0) {
            throw stage.broken("a healthy cluster holds up no write", how.get());
        }
        if (trouble == Stage.Trouble.NONE && !isServed) {
            throw stage.broken("a healthy cluster fails no call", how.get());
        }
    }
}
