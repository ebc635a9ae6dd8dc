// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.TxnReader;
import io.jangada.server.internal.methods.AuditClass;
import org.jspecify.annotations.Nullable;

/** A method of the API, or something that a member does by itself or for its console. Immutable. */
record AuditedMethod(String name, AuditClass auditClass) {
    static final AuditedMethod CONSOLE = new AuditedMethod("console/Status", AuditClass.NONE);
    static final AuditedMethod EXPIRE_LEASE = new AuditedMethod("member/ExpireLease",
            AuditClass.WRITE);
    static final AuditedMethod LEAVE_QUEUE = new AuditedMethod("member/LeaveQueue",
            AuditClass.WRITE);
    static final AuditedMethod COMPACT = new AuditedMethod("member/Compact", AuditClass.ADMIN);

    /** The class of a call with {@code request}, which is null if none has arrived. */
    AuditClass classOf(@Nullable Object request) {
        return switch (request) {
            case TxnRequest txn when TxnReader.isReadOnly(txn) -> AuditClass.READ;
            case AlarmRequest alarm when alarm.getAction() == AlarmRequest.AlarmAction.GET ->
                AuditClass.READ;
            case null, default -> auditClass;
        };
    }
}
