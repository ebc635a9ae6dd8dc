// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

/**
 * The version of the messages between members, which an introduction names. It rises with each release that adds a kind or a field. A
 * receiver ignores the tags and the last fields that it does not know, so no version is too new.
 */
public final class ProtocolVersion {
    /** The oldest version that a running member talks to: that of release 0.7.0. */
    public static final int OLDEST = 7;
    /** The first version whose reports have history IDs. */
    public static final int HISTORIES = 8;
    /** The version of this release. */
    public static final int CURRENT = 8;

    private ProtocolVersion() {}
}
