// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/**
 * The identity of a member, which both ends of a connection check. Immutable.
 *
 * @param clusterId the cluster's ID; members of different clusters refuse each other. Give each new
 *     cluster a new ID, or a leftover member of an earlier one could replace its log
 * @param memberId this member's ID; never 0
 */
public record TcpIdentity(long clusterId, long memberId) {
    public TcpIdentity {
        if (memberId == 0) {
            throw new IllegalArgumentException("the member ID must not be 0");
        }
    }
}
