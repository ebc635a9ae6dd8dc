// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.mvcc.WatchHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.member.LocalMember;

/** The Watch service. Each call is one stream with any number of watchers, which run on the watch loop. */
public final class WatchService {
    private final LocalMember member;
    private final WatchHub hub;
    private final EventLoop loop;
    private final AccessControl access;
    private final WatchStreams streams = new WatchStreams();
    private final EventMessages messages = new EventMessages();

    /**
     * Serves {@code member}.
     *
     * @param hub the source of events
     * @param loop the loop of {@code hub}
     * @param access checks the permissions of each client
     */
    public WatchService(LocalMember member, WatchHub hub, EventLoop loop, AccessControl access) {
        this.member = member;
        this.hub = hub;
        this.loop = loop;
        this.access = access;
        notifyLater();
    }

    /*
     * Uses one timer for all streams. A timer per stream would keep the stream in memory long after
     * it has ended.
     */
    private void notifyLater() {
        loop.schedule(() -> {
            streams.all().forEach(WatchStream::notifyProgress);
            notifyLater();
        }, member.config().watchProgressNotifyInterval().toNanos());
    }

    public StreamObserver<WatchRequest> watch(RequestContext context,
            ServerCallStreamObserver<WatchResponse> out) {
        WatchStream stream = new WatchStream(member, hub, loop,
                out, access, streams, messages, context);
        return stream.requests();
    }

    /** Ends all watchers whose callers may no longer read their keys. Any thread. */
    public void lookAgain() {
        loop.execute(() -> streams.all().forEach(WatchStream::lookAgain));
    }

    /** The number of open streams. Any thread. */
    public int streamCount() {
        return streams.count();
    }
}
