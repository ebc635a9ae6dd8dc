// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import java.util.List;

/**
 * A peer with its addresses. Immutable.
 *
 * @param id the peer's member ID; never 0
 * @param addresses this member tries them in this order; at least one
 */
public record PeerAddress(long id, List<HostPort> addresses) {
    public PeerAddress {
        addresses = List.copyOf(addresses);
        if (id == 0) {
            throw new IllegalArgumentException("the member ID must not be 0");
        }
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException(
                    "member " + Long.toHexString(id) + " needs at least one address");
        }
    }
}
