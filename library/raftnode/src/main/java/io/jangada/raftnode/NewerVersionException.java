// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * Thrown for a log entry or a state that has a newer version than this program knows. The member
 * stops before it applies any of it, because its state would differ from the other members'. State
 * machines may throw it too.
 */
public final class NewerVersionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * An exception with both versions.
     *
     * @param what the subject of the message, such as "the state"
     */
    public NewerVersionException(String what, int found, int known) {
        super(what + " has version " + found + ", but this program knows version " + known
                + " at most: upgrade this member to the version that the other members run");
    }
}
