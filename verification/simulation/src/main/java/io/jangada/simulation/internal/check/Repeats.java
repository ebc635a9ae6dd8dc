// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the guarantees that let a client retry a write: a {@linkplain EtcdError#isRefusal refused}
 * write has no effect, now or later, and no member repeats a write by itself. Writes are identified
 * by the numbers in their proposals.
 */
final class Repeats {
    private final Map<Long, ApplyResult> results = new HashMap<>();
    private final Map<Long, EtcdError> refusals = new HashMap<>();

    /** Records that a member answered the write {@code number} with {@code error}. */
    void failed(long number, EtcdError error) {
        if (error.isRefusal()) {
            refusals.put(number, error);
            compare(number);
        }
    }

    /** Records that the cluster applied an entry with the write {@code number}. */
    void applied(long number, ApplyResult result) {
        if (results.put(number, result) != null) {
            throw new BrokenPromise("one write makes one entry",
                    "write " + number + " is applied for the second time");
        }
        compare(number);
    }

    private void compare(long number) {
        EtcdError refusal = refusals.get(number);
        if (refusal != null && results.get(number) instanceof ApplyResult.Done done) {
            throw new BrokenPromise("a refused write has no effect",
                    "write " + number + " gets \"" + refusal.status().getDescription()
                            + "\", but is carried out at revision " + done.revision());
        }
    }
}
