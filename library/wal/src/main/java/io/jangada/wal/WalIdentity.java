// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

/**
 * The owner of a log.
 *
 * @param clusterId the cluster's ID
 * @param memberId the member's ID
 */
public record WalIdentity(long clusterId, long memberId) {
    @Override
    public String toString() {
        return "cluster " + Long.toHexString(clusterId) + " member " + Long.toHexString(memberId);
    }
}
