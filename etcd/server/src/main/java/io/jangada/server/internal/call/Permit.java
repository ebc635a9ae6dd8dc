// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import java.util.Optional;
import java.util.function.Consumer;

/** Who makes a call, and what that caller may do. The defaults permit everything. Thread-safe. */
public interface Permit {
    /** For a call whose permissions nobody checks. */
    Permit NONE = () -> Caller.ANONYMOUS;

    /** Issues the permits. */
    interface Source {
        /** {@code timing} records a wait for the member to catch up. */
        Permit of(ApiMethod method, ServerCall<?, ?> call, Metadata headers, Timing timing);
    }

    /** The caller of the latest request. */
    Caller caller();

    /** The user that the call's credential names, even if the member has denied the call. Empty without a valid credential. */
    default String user() {
        return caller().user();
    }

    /** That caller, at the newest revision of users and roles for which its credential is valid. */
    default Caller renewedCaller() {
        return caller();
    }

    /** The address by which the client's password guesses are counted; empty if it has none. */
    default String address() {
        return "";
    }

    /** Why the call may not begin. */
    default Optional<EtcdError> refusalOfCall() {
        return Optional.empty();
    }

    /** Decides on {@code request}, and runs {@code pass} or {@code end}. It holds {@code events} if the member must catch up first. */
    default void check(Object request, EventQueue events, Runnable pass, Consumer<EtcdError> end) {
        pass.run();
    }

    /** Why the latest request is refused, for a service that reports that within its stream. Read it while the request arrives. */
    default Optional<EtcdError> refusalInStream() {
        return Optional.empty();
    }

    /** Why the caller may not see {@code response}. */
    default Optional<EtcdError> refusalOfResponse(Object response) {
        return Optional.empty();
    }

    /** Why a call that waits in a queue may no longer do so. Its token may have expired, even if users and roles have not changed. */
    default Optional<EtcdError> refusalOfWait() {
        return Optional.empty();
    }

    /** Why an open stream or a waiting call must end, now that users or roles have changed. */
    default Optional<EtcdError> refusalAfterChange() {
        return Optional.empty();
    }
}
