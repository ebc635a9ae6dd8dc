// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

/** The node has stopped before it handled this call. */
public final class NodeStoppedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public NodeStoppedException() {
        super("the node is stopped");
    }
}
