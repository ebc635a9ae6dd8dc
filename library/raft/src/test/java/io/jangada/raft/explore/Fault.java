// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.explore;

import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;

/**
 * A bug that wraps a correct core, to check that the exploration finds it. Each member has its own
 * instance.
 */
interface Fault {
    Fault NONE = new Fault() {};

    /** Returns the message that the core receives in place of {@code message}. */
    default Message received(Message message) {
        return message;
    }

    /** Returns the message that is sent in place of {@code message}. */
    default Message sent(Message message) {
        return message;
    }

    /** Returns the hard state that is written in place of {@code state}. */
    default HardState written(HardState state) {
        return state;
    }

    /** Whether entries reach the disk. */
    default boolean writesEntries() {
        return true;
    }
}
