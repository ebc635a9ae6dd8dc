// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import java.time.Instant;

/** History that the destination should have, and lacks. Some moments between the two times may still be restorable. */
public record Loss(long chain, long fromMillis, long toMillis) {
    /** The loss and its remedies, for the operator. */
    public String text() {
        Instant end = Instant.ofEpochSecond(toMillis / 1_000 + 1);
        return "backup chain " + chain + " is missing history between "
                + Instant.ofEpochSecond(fromMillis / 1_000) + " and " + end
                + ", which is within the retention period. Put the missing files back. To accept the loss instead, delete the"
                + " chain with \"backup forget\", or restart \"backup run\" with --accept-loss-before "
                + end;
    }
}
