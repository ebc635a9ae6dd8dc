// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The result of stepping a message. No message from a peer makes a step throw. */
public sealed interface StepOutcome {
    /** The message was handled, or ignored as the protocol demands. */
    StepOutcome ACCEPTED = new Accepted();

    /** The message was handled, or ignored as the protocol demands. */
    record Accepted() implements StepOutcome {}

    /**
     * The core certainly did not accept a proposal, read or transfer.
     *
     * @param reason why the request was dropped
     */
    record Dropped(DropReason reason) implements StepOutcome {}

    /**
     * The message is a response from a member that the leader's configuration does not have (etcd
     * raft: ErrStepPeerNotFound).
     *
     * @param peer the sender
     */
    record PeerNotFound(long peer) implements StepOutcome {}

    /**
     * No correct member sends this message in this state. The core dropped it; at most the term has
     * changed.
     *
     * @param flaw what is wrong with the message
     */
    record Malformed(String flaw) implements StepOutcome {}
}
