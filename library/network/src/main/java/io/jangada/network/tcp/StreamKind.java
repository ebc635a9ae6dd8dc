// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/** The purpose of a connection, which the handshake states. */
enum StreamKind {
    /** Messages, until the connection breaks. */
    MESSAGES,
    /** The appends and proposals that belong to a stream of messages. */
    ENTRIES,
    /** One snapshot. */
    SNAPSHOT
}
