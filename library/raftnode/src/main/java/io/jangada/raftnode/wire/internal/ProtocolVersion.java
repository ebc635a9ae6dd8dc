// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

/**
 * The versions of the messages between members: one for each release that added a kind or a field. Members do not send this version, because
 * a receiver ignores the tags and the last fields that it does not know. It tells you which releases ignore a message.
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
    /** The release after 3589b6a5. */
    V5
}
