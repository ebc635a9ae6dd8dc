// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

/**
 * The versions of the messages between members: one for each release that added a kind or a field. A receiver ignores the tags and the last fields
 * that it does not know. Since version 6, an introduction names the sender's version.
 */
public enum ProtocolVersion {
    /** Release ebb6afad. */
    V1,
    /** Release 33288d1e. */
    V2,
    /** Release 11432c9b. */
    V3,
    /** Release 3589b6a5. */
    V4,
    /** Release 1b93f9d3. */
    V5,
    /** Release b4736f4c. */
    V6,
    /** The release after b4736f4c. */
    V7;

    /** The version of this release. */
    public static final ProtocolVersion CURRENT = V7;

    /** The version's number on the wire. */
    public int number() {
        return Integer.parseInt(name().substring(1));
    }
}
