// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

/** The reason why a call or a read was refused. */
public enum Refusal {
    /** No host could serve the request before its timeout: hosts were unreachable or busy, the group had no leader or has failed, or
     * a member does not know the version of the command. */
    UNAVAILABLE,
    /** The timeout has passed, and in the last search each known host said that it does not serve the group. An unreachable host does not
     * count if it has left all groups of the others, and is neither a seed nor one of this group's last known members. */
    NO_SUCH_GROUP,
    /** The handshake with each known host has failed because of TLS, the cluster ID or the protocol; or each host is too old for a wait. */
    REJECTED,
    /** The command, the query or the query's answer is too long, the host's hook has refused the request, or the query function has thrown. */
    INVALID,
    /** The client has too many open calls and reads. */
    OVERLOADED,
    /** The client is closed. */
    CLOSED
}
