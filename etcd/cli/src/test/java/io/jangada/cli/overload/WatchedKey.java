// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A key that does not exist before {@code startRevision}, so its watchers must see each version from 1 on. */
record WatchedKey(String key, long startRevision) {

    /** Deletes the key that an earlier round has left. */
    static WatchedKey reset(Channel channel, String key) {
        return new WatchedKey(key, 1 + Requests.kv(channel)
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getHeader().getRevision());
    }

    void write(Channel channel, int versionCount, int valueBytes) {
        for (int i = 0; i < versionCount; i++) {
            Requests.kv(channel).put(Requests.put(key, valueBytes).build());
        }
    }

    /** Opens a stream with {@code watcherCount} watchers. The result is complete when each has got {@code versionCount} versions. */
    CompletableFuture<Void> watch(Channel channel, int watcherCount, int versionCount) {
        var done = new CompletableFuture<Void>();
        watch(channel, watcherCount, eventCount -> {
            if (eventCount == (long) watcherCount * versionCount) {
                done.complete(null);
            }
        }, done::completeExceptionally);
        return done;
    }

    /** Opens such a stream until the connection closes. The client's event loop reports the number of events so far, and failures. */
    void watch(Channel channel, int watcherCount, LongConsumer onEvents,
            Consumer<Throwable> onFailure) {
        var versions = new Versions();
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).withWaitForReady()
                .watch(new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        try {
                            versions.add(response);
                            onEvents.accept(versions.eventCount());
                        } catch (AssertionError wrong) {
                            onFailure.accept(wrong);
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        onFailure.accept(failure);
                    }

                    @Override
                    public void onCompleted() {
                        onFailure.accept(new AssertionError("the member closed a watch stream"));
                    }
                });
        for (int i = 0; i < watcherCount; i++) {
            stream.onNext(Requests.watch(key, startRevision));
        }
    }
}
