// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

/** Ends a run that has broken a promise. The verdict reports it as a {@code Violation}, which only the root package can create. */
public final class BrokenPromise extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String promise;
    private final String how;

    /** {@code promise} is the name of the promise, {@code how} describes what was seen. */
    public BrokenPromise(String promise, String how) {
        super(promise + ": " + how);
        this.promise = promise;
        this.how = how;
    }

    public String promise() {
        return promise;
    }

    public String how() {
        return how;
    }
}
