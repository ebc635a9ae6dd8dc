// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.reader.Calls;

/** The cluster has not executed a request, and would refuse a retry too. */
final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    enum Reason {
        TOO_MANY_OPERATIONS, TOO_LARGE, NO_SPACE, NO_PERMISSION
    }

    private final Reason reason;

    private Refused(Reason reason, StatusRuntimeException cause) {
        super(Refusals.text(cause.getStatus()), cause);
        this.reason = reason;
    }

    /** A refusal if {@code failed} is one; otherwise {@code failed} itself. */
    static RuntimeException orSame(StatusRuntimeException failed) {
        String text = String.valueOf(failed.getStatus().getDescription());
        if (text.contains("too many operations")) {
            return new Refused(Reason.TOO_MANY_OPERATIONS, failed);
        }
        if (text.contains("database space exceeded")) {
            return new Refused(Reason.NO_SPACE, failed);
        }
        if (failed.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
            return new Refused(Reason.NO_PERMISSION, failed);
        }
        return Calls.isTooLarge(failed) ? new Refused(Reason.TOO_LARGE, failed) : failed;
    }

    Reason reason() {
        return reason;
    }
}
