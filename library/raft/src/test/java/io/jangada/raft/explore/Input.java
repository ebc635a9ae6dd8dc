// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.explore;

import io.jangada.raft.model.Message;

/** An event at one member. */
sealed interface Input {
    /** A message arrives, for the first time or again. */
    record Deliver(Message message) implements Input {}

    /** Its election timer runs out. */
    record Campaign() implements Input {}

    /** The application proposes an entry. */
    record Propose() implements Input {}

    /** The application proposes the scope's membership change. */
    record Change() implements Input {}

    /** The leader's heartbeat timer runs out. */
    record Heartbeat() implements Input {}

    /** The oldest write that was handed out is done. */
    record Written() implements Input {}

    /** It stops, loses what is not written, and starts again. */
    record Crash() implements Input {}
}
