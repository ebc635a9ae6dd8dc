// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Ticket;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one call gets its line.
 *
 * <ul>
 * <li>A unary call has one line. If it succeeds, the line is queued before the client gets the response. If it fails or is cancelled while
 * its entry is in the log, the line waits for the outcome of that entry.
 * <li>A stream may last for days. So it has a line when it sends its first response, or for each watcher that it creates. It has another line
 * for each denial.
 * </ul>
 *
 * <p>Thread-safe: one lock.
 */
final class AuditedCall implements Audit {
    private final AuditLog log;
    private final AuditedMethod method;
    private final MethodType type;
    private final Remote remote;
    private final Permit permit;
    private final Ticket ticket;
    private Outcome outcome = new Outcome();
    private @Nullable Object request;
    private int openEntryCount;
    private boolean isClosed;
    private boolean isCancelled;
    private boolean isLingering;
    private boolean hasLine;

    AuditedCall(AuditLog log, AuditedMethod method, MethodType type, Remote remote, Permit permit,
            Ticket ticket) {
        this.log = log;
        this.method = method;
        this.type = type;
        this.remote = remote;
        this.permit = permit;
        this.ticket = ticket;
    }

    /** The audit of one entry that the member proposes for {@code request}, without a client. */
    static AuditedCall ofOwn(AuditLog log, AuditedMethod method, MessageLite request) {
        var own = new AuditedCall(log, method, MethodType.UNARY, Remote.NONE, Permit.NONE,
                Ticket.UNSCHEDULED);
        synchronized (own) {
            own.request = request;
            own.outcome.served();
            own.isClosed = true; // No client waits for a status.
        }
        return own;
    }

    @Override
    public synchronized void received(Object message) {
        request = message;
    }

    @Override
    public synchronized void served() {
        if (type.clientSendsOneMessage()) {
            outcome.served();
            return;
        }
        if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
            writeWithin(permit::user, watch.getCreateRequest(),
                    permit.refusalInStream().map(EtcdError::status).orElse(Status.OK));
        }
        request = null;
    }

    @Override
    public synchronized void proposed(InternalRaftRequest entry) {
        if (!hasLine) {
            openEntryCount++;
            outcome.proposed(entry);
            if (isOver()) {
                linger();
            }
        }
    }

    @Override
    public synchronized void applied(MessageLite result, long revision) {
        if (!hasLine) {
            outcome.applied(result, revision);
        }
    }

    @Override
    public synchronized void failed(EtcdError error) {
        outcome.failed(error);
    }

    @Override
    public synchronized void settled() {
        if (!hasLine && --openEntryCount == 0 && isOver()) {
            finish();
        }
    }

    private boolean isOver() {
        return isClosed || isCancelled;
    }

    @Override
    public synchronized void sent(Object response) {
        if (hasLine || !type.clientSendsOneMessage()) {
            return;
        }
        outcome.sent(response);
        if (type != MethodType.UNARY) {
            outcome.closed(Status.OK);
            finish();
        }
    }

    @Override
    public synchronized void closed(Status status) {
        if (type != MethodType.UNARY && (hasLine || !type.clientSendsOneMessage())) {
            Outcome end = endedWith(status);
            if (end.result(method, request) == Result.DENIED) {
                log.write(method, remote, permit::user, request, end, false);
            }
        } else if (!hasLine) {
            isClosed = true;
            outcome.closed(status);
            if (status.isOk() || openEntryCount == 0) {
                finish();
            } else {
                linger();
            }
        }
    }

    @Override
    public synchronized void cancelled() {
        if (hasLine || isOver() || request == null || !type.clientSendsOneMessage()) {
            return;
        }
        isCancelled = true;
        if (openEntryCount > 0) {
            linger();
            return;
        }
        if (ticket.hasDroppedWrite()) {
            outcome.dropped();
        }
        finish();
    }

    private void linger() {
        isLingering = true;
        log.linger(this);
    }

    @Override
    public void revoked(Caller caller, MessageLite earlier, EtcdError error) {
        writeWithin(caller::user, earlier, error.status());
    }

    private void writeWithin(Supplier<String> user, MessageLite part, Status status) {
        log.write(method, remote, user, part, endedWith(status), false);
    }

    private static Outcome endedWith(Status status) {
        Outcome end = new Outcome();
        end.closed(status);
        return end;
    }

    /** Writes the line with what is known now, unless the call has its line. */
    synchronized void finish() {
        if (hasLine) {
            return;
        }
        hasLine = true;
        log.write(method, remote, permit::user, request, outcome, isCancelled);
        if (isLingering) {
            log.forget(this);
        }
        outcome = new Outcome(); // Frees the response: the call exists until the client has received it.
    }
}
