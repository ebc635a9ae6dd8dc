// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.raft.model.Bytes;

/**
 * Decides whether two members may connect, where the cluster's ID cannot tell. Each end shows the
 * other a credential in the handshake. The accepting end decides first, and no message passes
 * before both have admitted each other. A credential prevents mistakes; it is no secret.
 *
 * <p>A member without an admission counts as showing an empty credential. Thread-safe.
 */
public interface Admission {
    /** The greatest size of a credential. */
    int CREDENTIAL_BYTES_MAX = 448;

    /** The decision about one peer. */
    sealed interface Verdict {}

    /** The peer may connect. */
    record Admitted() implements Verdict {}

    /**
     * The peer may not connect, and tries again later.
     *
     * @param reason both ends log it, once for each distinct text
     */
    record Refused(String reason) implements Verdict {}

    /**
     * The peer may not connect. If it is the connecting end, it learns that it was removed from the
     * cluster.
     *
     * @param reason both ends log it, once for each distinct text
     */
    record Removed(String reason) implements Verdict {}

    /** This member's present credential, of at most {@link #CREDENTIAL_BYTES_MAX}. Never blocks. */
    Bytes credential();

    /**
     * Whether each peer must check this member's credential. If so, members without an admission
     * refuse this one. Never blocks.
     */
    boolean mustBeChecked();

    /**
     * Decides about {@code peer}, which shows {@code credential}. May block, and may change this
     * member's credential.
     */
    Verdict admit(long peer, Bytes credential);
}
