// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.lock.LockRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.AuditClass;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the member knows about the effect of one call. The outcome of a proposal counts for more than the call's status: the client may have
 * left, or may have got a timeout just before its entry was applied. The lock of its {@link AuditedCall} protects it.
 */
final class Outcome {
    private static final Map<String, EtcdError> BY_TEXT = Stream.of(EtcdError.values())
            .collect(Collectors.toUnmodifiableMap(error -> error.status().getDescription(),
                    error -> error));

    private boolean isServed;
    private @Nullable InternalRaftRequest entry;
    /* The outcome of that entry. Both are null while it has none. */
    private @Nullable MessageLite applied;
    private @Nullable EtcdError failure;
    /* The revisions after the first and the last applied entry; 0 without one. */
    private long firstRevision;
    private long revision;
    private @Nullable Object response;
    private @Nullable Status status;

    void served() {
        isServed = true;
    }

    /** The call has ended before its first turn to write, so the service will never propose an entry. */
    void dropped() {
        isServed = false;
    }

    void proposed(InternalRaftRequest next) {
        entry = next;
        applied = null;
        failure = null;
    }

    void applied(MessageLite result, long after) {
        applied = result;
        revision = result instanceof PutResponse put ? put.getHeader().getRevision() : after;
        if (firstRevision == 0) {
            firstRevision = revision;
        }
    }

    void failed(EtcdError error) {
        failure = error;
    }

    void sent(Object message) {
        response = message;
    }

    void closed(Status last) {
        status = last;
    }

    /** The latest entry that the member has proposed for the call. */
    @Nullable
    InternalRaftRequest entry() {
        return entry;
    }

    /** The result of that entry, or else the response. The response to a long deletion is sent in parts, and is empty here. */
    @Nullable
    Object answer() {
        return applied != null ? applied : response;
    }

    /** The result of the call of {@code request}, which is null if none has arrived. */
    Result result(AuditedMethod method, @Nullable Object request) {
        if (applied instanceof StandbyState state && !state.getRefusal().isEmpty()) {
            // A standby keeps what a step has copied before its refusal.
            boolean mayHaveCopied = request instanceof StandbyChange change
                    && (change.hasFill() || change.hasLeases()
                            || (change.hasReplay() && revision >= change.getReplay().getFirst()));
            return mayHaveCopied ? Result.UNKNOWN : Result.REFUSED;
        }
        if (status != null && status.isOk()) {
            return Result.OK;
        }
        if (entry != null && applied == null && failure == null) {
            return Result.UNKNOWN;
        }
        if (request instanceof LeaseRevokeRequest && revision != 0) { // It may take several entries, and has deleted keys.
            return applied != null ? Result.OK : Result.UNKNOWN;
        }
        return applied == null ? resultWithoutEffect(method) : resultOfApplied(method, request);
    }

    private Result resultOfApplied(AuditedMethod method, @Nullable Object request) {
        return switch (request) {
            case LockRequest _,CampaignRequest _ -> {
                Result ofError = resultWithoutEffect(method);
                boolean hasKey = applied instanceof TxnResponse; // An earlier entry may grant the lease.
                yield hasKey && ofError != Result.DENIED ? Result.ABANDONED : ofError;
            }
            case ProclaimRequest _ when applied instanceof TxnResponse txn && !txn.getSucceeded() ->
                Result.REFUSED;
            case null, default -> Result.OK;
        };
    }

    private Result resultWithoutEffect(AuditedMethod method) {
        EtcdError error = failure != null || status == null
                ? failure
                : BY_TEXT.get(String.valueOf(status.getDescription()));
        if (error == null) {
            // A write needs an entry. Without a status, the service may still propose one.
            boolean hasNoEntry = status != null && entry == null
                    && method.auditClass() == AuditClass.WRITE;
            return !isServed || hasNoEntry ? Result.REFUSED : Result.UNKNOWN;
        }
        boolean isAboutAnotherUser = isServed && method.name().startsWith(AuthGrpc.SERVICE_NAME)
                && (error == EtcdError.USER_EMPTY || error == EtcdError.USER_NOT_FOUND);
        Result result = Result.of(error);
        return isAboutAnotherUser || (!isServed && result == Result.UNKNOWN)
                ? Result.REFUSED
                : result;
    }

    /** Adds the revisions. */
    void addRevisions(@Nullable Object request, Fields line) {
        if (request instanceof LeaseRevokeRequest && firstRevision != revision) {
            line.number("first_revision", firstRevision);
        }
        line.numberUnlessZero("revision", revision != 0 ? revision : revisionOf(response));
    }

    private static long revisionOf(@Nullable Object response) {
        if (response instanceof RangeResponse range) {
            return range.getHeader().getRevision();
        }
        if (!(response instanceof Message message)) {
            return 0;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("header");
        return field != null && message.getField(field) instanceof ResponseHeader header
                ? header.getRevision()
                : 0;
    }

    /** Adds the error that the client got, or else the entry's. No error of a service quotes a value or a credential. */
    void addError(Fields line) {
        Status last = status == null && failure != null ? failure.status() : status;
        if (last != null && !last.isOk()) {
            line.text("error",
                    Objects.requireNonNullElse(last.getDescription(), last.getCode().name()));
        }
    }
}
