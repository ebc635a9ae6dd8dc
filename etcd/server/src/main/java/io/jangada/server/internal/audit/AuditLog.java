// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.auth.CertificateUser;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.AuditClass;
import io.jangada.server.internal.scheduler.Ticket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The audit log of one member. It has a line for each call that this member has served, whichever member was the leader. So the logs of a
 * cluster have each call once. docs/server/audit.md describes the lines. Thread-safe; no method blocks.
 */
public final class AuditLog implements Audit.Source {
    /** Anybody can cause a rejection, so its line holds no more of the request than this. */
    static final int REJECTED_BYTES_MAX = 64 << 10;

    private final LineWriter writer;
    private final boolean includesReads;
    private final Predicate<String> isUser;
    /** The calls that are over, and wait for the outcome of an entry. The member's limit on proposals bounds their number. */
    private final Set<AuditedCall> lingering = new LinkedHashSet<>();

    /** {@code isUser} tells whether a user with a name exists. */
    public AuditLog(LineWriter writer, boolean includesReads, Predicate<String> isUser) {
        this.writer = writer;
        this.includesReads = includesReads;
        this.isUser = isUser;
    }

    @Override
    public Audit of(ApiMethod method, ServerCall<?, ?> call, Permit permit, Ticket ticket) {
        var remote = new Remote(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                CertificateUser.shownBy(call));
        return new AuditedCall(this, new AuditedMethod(method.name(), method.auditClass()),
                call.getMethodDescriptor().getType(), remote, permit, ticket);
    }

    /** The audit for an {@code entry} that the member proposes by itself. Only an entry that deletes keys or history has a line. */
    public Audit ofOwn(InternalRaftRequest entry) {
        if (entry.hasLeaseRevoke()) {
            return AuditedCall.ofOwn(this, AuditedMethod.EXPIRE_LEASE, entry.getLeaseRevoke());
        }
        if (entry.hasTxn()) {
            return AuditedCall.ofOwn(this, AuditedMethod.LEAVE_QUEUE, entry.getTxn());
        }
        return entry.hasCompaction()
                ? AuditedCall.ofOwn(this, AuditedMethod.COMPACT, entry.getCompaction())
                : Audit.NONE;
    }

    /** The member has refused one of the console's status requests, which bypass the front door. */
    public void consoleRefused(Remote remote, String user, EtcdError error) {
        Outcome outcome = new Outcome();
        outcome.closed(error.status());
        write(AuditedMethod.CONSOLE, remote, () -> user, null, outcome, false);
    }

    /** Queues the line of a call, if such a call has one. */
    void write(AuditedMethod method, Remote remote, Supplier<String> caller,
            @Nullable Object request,
            Outcome outcome, boolean isCancelled) {
        AuditClass auditClass = method.classOf(request);
        Result result = outcome.result(method, request);
        boolean changes = auditClass == AuditClass.WRITE || auditClass == AuditClass.ADMIN;
        if (!changes && result != Result.DENIED && auditClass != AuditClass.LOGIN
                && !(includesReads && auditClass == AuditClass.READ)) {
            return;
        }
        String user = request instanceof AuthenticateRequest login ? userOf(login) : caller.get();
        Fields line = new Fields(result.isRejection() ? REJECTED_BYTES_MAX : Long.MAX_VALUE);
        line.word("class", auditClass).text("method", method.name()).text("user", user)
                .text("certificate", remote.certificate()).address("address", remote.address())
                .word("result", result);
        outcome.addError(line);
        line.flag("cancelled", isCancelled);
        outcome.addRevisions(request, line);
        RequestFields.add(request, outcome, line);
        writer.add(line, user.isEmpty() ? remote.host() : user, changes && !result.isRejection());
    }

    /* People type their password into the field for the name. */
    private String userOf(AuthenticateRequest login) {
        return isUser.test(login.getName()) ? login.getName() : "";
    }

    synchronized void linger(AuditedCall call) {
        lingering.add(call);
    }

    synchronized void forget(AuditedCall call) {
        lingering.remove(call);
    }

    private synchronized List<AuditedCall> lingering() {
        return List.copyOf(lingering);
    }

    /** The number of lines that the output has taken, without the marks of gaps. */
    public long writtenCount() {
        return writer.writtenCount();
    }

    /** The number of lines that the output was too slow for, or has failed to take. */
    public long droppedCount() {
        return writer.droppedCount();
    }

    /** The number of lines that the output has no trace of: those that wait, and dropped ones without a mark. */
    public long missingCount() {
        return writer.missingCount();
    }

    /** Writes the remaining lines, and closes the output. Call it after the last call has ended. Never completes if the output hangs. */
    public CompletableFuture<Void> close() {
        lingering().forEach(AuditedCall::finish);
        return writer.close();
    }
}
