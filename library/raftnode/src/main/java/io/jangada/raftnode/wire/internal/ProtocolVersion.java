// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

/**
 * The versions of the messages between members: one for each release that added a kind or a field. A receiver ignores the tags and the last fields
 * that it does not know. Since version 6, an introduction names the sender's version.
 */
public enum ProtocolVersion {
    /** Release 0.1.0. */
    V1,
    /** Release 0.2.0. */
    V2,
    /** Release 0.3.0. */
    V3,
    /** Release 0.4.0. */
    V4,
    /** Release 0.5.0. */
    V5,
    /** Release 0.6.0. */
    V6,
    /** Release 0.7.0. */
    V7;

    /** The version of this release. */
    public static final ProtocolVersion CURRENT = V7;
    /** The oldest version that a running member talks to. */
    public static final ProtocolVersion OLDEST = V7;

    /** The version's number on the wire. */
    public int number() {
        return Integer.parseInt(name().substring(1));
    }
}
