// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.simulation.internal.kit.BrokenPromise;

/** Thrown if a run breaks a promise of the system. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String promise;

    /** {@code promise} is the name of the promise, {@code how} describes what was seen. */
    Violation(String promise, String how) {
        super(promise + ": " + how);
        this.promise = promise;
    }

    /** Copies {@code broken}, with the stack trace of the check that threw it. */
    static Violation of(BrokenPromise broken) {
        Violation violation = new Violation(broken.promise(), broken.how());
        violation.setStackTrace(broken.getStackTrace());
        violation.initCause(broken.getCause());
        for (Throwable suppressed : broken.getSuppressed()) {
            violation.addSuppressed(suppressed);
        }
        return violation;
    }

    /** The name of the promise. */
    public String promise() {
        return promise;
    }
}
