// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

/** The cluster could not be started, so the run says nothing about its guarantees. */
public final class NotStartedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** An exception with a text for the user. */
    public NotStartedException(String text) {
        super(text);
    }
}
