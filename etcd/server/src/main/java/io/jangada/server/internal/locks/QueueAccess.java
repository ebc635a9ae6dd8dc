// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import io.jangada.mvcc.WatchHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;

/**
 * The parts of a member that the Lock and Election services need. Immutable.
 *
 * @param member the member that serves the calls
 * @param hub for watches
 * @param watchLoop the hub's loop
 * @param kv writes and deletes the keys in queues
 * @param leases grants the leases that own these keys
 */
public record QueueAccess(LocalMember member, WatchHub hub, EventLoop watchLoop, KvService kv,
        LeaseService leases) {

    /** The member's services on behalf of the call with {@code context}. */
    LocalKv servicesFor(RequestContext context) {
        return new LocalKv(context, kv, leases);
    }
}
