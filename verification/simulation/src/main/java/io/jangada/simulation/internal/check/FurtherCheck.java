// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import io.jangada.server.internal.apply.ApplyResult;

/** A check that only some runs add to their {@link Invariants}, because it depends on their faults and limits. */
public interface FurtherCheck {
    default void sent(Message message) {}

    default void arrived(Message message) {}

    /** Called when {@code member} sends its first message as the leader of {@code term}. */
    default void elected(long member, long term) {}

    /** Called when the leader of {@code term} sends a message. */
    default void leads(long term) {}

    /** Called when the disk of {@code member} has lost data. */
    default void forgot(long member) {}

    default void applied(long member, long index, ApplyResult result) {}

    /** Called when a member applies the configuration {@code conf} at {@code index}. */
    default void changed(long index, ConfState conf) {}
}
