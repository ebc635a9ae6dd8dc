// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.io.IOException;
import java.io.OutputStream;

/** Writes a state as a stream, such as the {@linkplain RaftHost#create(GroupConfig, int, StateWriter) first state} of a group. */
@FunctionalInterface
public interface StateWriter {

    /** Writes the state; {@link StateMachine#restore} reads it. */
    void writeTo(OutputStream out) throws IOException;
}
