// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raftnode.RaftHost;

/** Decides which peers count towards a majority that this member can reach. Any thread. */
public final class Reach {
    private Reach() {}

    /** Whether {@code peer} is connected, and has introduced itself as a release that {@code host} talks to. */
    public static boolean reaches(RaftHost host, long peer) {
        return host.network().isConnected(peer) && host.version(peer) > 0;
    }
}
