// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.scheduler.Ticket;

/** Follows one call for the audit log. The defaults do nothing. Thread-safe; no method blocks. */
public interface Audit {
    /** For a member without an audit log, and for work that has no line. */
    Audit NONE = new Audit() {};

    /** Begins the audits. */
    interface Source {
        /** For a member without an audit log. */
        Source OFF = (_, _, _, _) -> NONE;

        Audit of(ApiMethod method, ServerCall<?, ?> call, Permit permit, Ticket ticket);
    }

    /** The member begins to check {@code request}. */
    default void received(Object request) {}

    /** The service gets the latest request. */
    default void served() {}

    /** The member proposes {@code entry} for the call. {@link #applied} or {@link #failed} follows, and then {@link #settled}. */
    default void proposed(InternalRaftRequest entry) {}

    /** The latest entry was applied, with this result and at this revision. */
    default void applied(MessageLite result, long revision) {}

    /** The latest entry was refused, or its outcome is unknown. */
    default void failed(EtcdError error) {}

    /** The service has handled the outcome of an entry. If it needs another entry, it has proposed that one. */
    default void settled() {}

    /** The client is about to get {@code response}. */
    default void sent(Object response) {}

    /** The client is about to get {@code status}. */
    default void closed(Status status) {}

    /** The client has left, its deadline has passed, or the transport has ended the call. */
    default void cancelled() {}

    /** The service ends the work for an earlier {@code request} of a stream, because {@code caller} has lost the permission. */
    default void revoked(Caller caller, MessageLite request, EtcdError error) {}
}
