// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

/** Ends a command that has found a difference between the histories. The message is the evidence. */
final class Diverged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Diverged(String evidence) {
        super(evidence);
    }

    String evidence() {
        return "the clusters differ: " + getMessage();
    }
}
