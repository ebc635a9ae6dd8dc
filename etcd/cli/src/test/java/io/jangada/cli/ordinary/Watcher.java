// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import static io.jangada.cli.overload.Requests.options;
import static io.jangada.cli.overload.Requests.watch;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;

/** A watch on its own stream, which reads only when its caller wants an event. Used by one thread at a time. */
final class Watcher {
    private final BlockingClientCall<WatchRequest, WatchResponse> call;
    private int unreadEventCount;

    /** Returns when the member has created the watch. */
    Watcher(Channel channel, String prefix) {
        call = ClientCalls.blockingBidiStreamingCall(channel, WatchGrpc.getWatchMethod(),
                options());
        try {
            call.write(watch(prefix, 0));
        } catch (StatusException | InterruptedException failed) {
            throw Status.fromThrowable(failed).asRuntimeException();
        }
        read();
    }

    void awaitEvents(int count) {
        while (unreadEventCount < count) {
            read();
        }
        unreadEventCount -= count;
    }

    private void read() {
        try {
            WatchResponse response = call.read();
            if (response == null || response.getCanceled()) {
                throw Status.ABORTED.withDescription("the member cancelled a watch")
                        .asRuntimeException();
            }
            unreadEventCount += response.getEventsCount();
        } catch (StatusException | InterruptedException failed) {
            throw Status.fromThrowable(failed).asRuntimeException();
        }
    }
}
