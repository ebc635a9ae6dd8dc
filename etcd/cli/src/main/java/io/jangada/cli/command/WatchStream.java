// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchProgressRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Watchers that share one stream. When the connection to a member is lost, they continue at another member, after the last revision that
 * they received. One thread sends requests and one thread reads responses; both may be the same thread.
 */
final class WatchStream {
    private static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader",
            Metadata.ASCII_STRING_MARSHALLER);
    /** After these errors, the watchers continue on another stream (etcd: isHaltErr). */
    private static final Set<Status.Code> LOST = Set.of(Status.Code.UNAVAILABLE,
            Status.Code.INTERNAL);

    /**
     * A response to a watcher.
     *
     * @param response the server's response; the last one if the watcher is canceled
     * @param program the watcher's program; empty if it has none
     */
    record Heard(WatchResponse response, List<String> program) {
        /** Copies the list. */
        Heard {
            program = List.copyOf(program);
        }
    }

    /**
     * An open watcher.
     *
     * @param request creates the watcher again, after the last revision that it received
     * @param program the program to run for each event; empty if there is none
     */
    private record Watcher(WatchCreateRequest request, List<String> program) {
        Watcher from(long revision) {
            return new Watcher(request.toBuilder().setStartRevision(revision).build(), program);
        }
    }

    private final EtcdClient etcd;
    /** The open watchers by ID. Guarded by this, as are requests on the call. */
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private BlockingClientCall<WatchRequest, WatchResponse> call;

    /** Opens a stream at any reachable member. */
    WatchStream(EtcdClient etcd) {
        this.etcd = etcd;
        call = open(WatchGrpc.newBlockingV2Stub(etcd.channel()).withWaitForReady());
    }

    /** The header asks the member to end the stream when it loses its leader. */
    private static BlockingClientCall<WatchRequest, WatchResponse> open(
            WatchGrpc.WatchBlockingV2Stub stub) {
        var headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)).watch();
    }

    /** Creates a watcher with the given {@code program}. */
    synchronized void create(WatchCreateRequest request, List<String> program)
            throws StatusException, InterruptedException {
        watchers.put(request.getWatchId(), new Watcher(request, program));
        write(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    /** Asks the server up to which revision the watchers are complete. */
    synchronized void askForProgress() throws StatusException, InterruptedException {
        write(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
    }

    private void write(WatchRequest request) throws StatusException, InterruptedException {
        try {
            call.write(request);
        } catch (StatusException failed) {
            throwUnlessLost(failed); // The reading thread will open a new stream and create all watchers there.
        }
    }

    private static void throwUnlessLost(StatusException failed) throws StatusException {
        if (!LOST.contains(failed.getStatus().getCode())) {
            throw failed;
        }
    }

    /**
     * Waits for the next response that is not just the confirmation of a new watcher.
     *
     * @throws StatusException if the server refuses the stream
     */
    Heard next() throws StatusException, InterruptedException {
        while (true) {
            WatchResponse response = read();
            if (response == null) {
                reopen(another());
                continue;
            }
            List<String> program = advance(response.getWatchId(), response);
            if (response.getCanceled() || !response.getCreated()) {
                return new Heard(response, program);
            }
        }
    }

    /** The next response; null if the stream has ended because the connection to its member is lost. */
    private @Nullable WatchResponse read() throws StatusException, InterruptedException {
        try {
            return call.read();
        } catch (StatusException failed) {
            throwUnlessLost(failed);
            return null;
        }
    }

    private Channel another() throws StatusException, InterruptedException {
        try {
            return etcd.another(System.nanoTime() + Long.MAX_VALUE).orElseThrow();
        } catch (CommandFailure refused) { // The login failed: that ends the stream, not just one watcher.
            throw Status.UNAUTHENTICATED.withDescription(refused.text()).asException();
        }
    }

    private synchronized void reopen(Channel channel) throws StatusException, InterruptedException {
        call = open(WatchGrpc.newBlockingV2Stub(channel)); // Does not wait for a connection: this member may be lost, too.
        for (Watcher watcher : watchers.values()) {
            write(WatchRequest.newBuilder().setCreateRequest(watcher.request()).build());
        }
    }

    /** Moves the watcher's start behind {@code response}, or removes a canceled watcher. Returns the watcher's program. */
    private synchronized List<String> advance(long id, WatchResponse response) {
        Watcher watcher = watchers.remove(id);
        if (watcher == null) {
            return List.of();
        }
        if (!response.getCanceled()) {
            watchers.put(id,
                    watcher.from(next(watcher.request().getStartRevision(), response)));
        }
        return watcher.program();
    }

    /**
     * The revision from which a watcher continues after {@code response}. It had asked for {@code revision}, or, if that is 0, for all
     * future changes.
     */
    private static long next(long revision, WatchResponse response) {
        if (response.getEventsCount() > 0) {
            return response.getEventsList().getLast().getKv().getModRevision() + 1;
        }
        boolean isBehindHeader = !response.getCreated() || revision == 0;
        return isBehindHeader
                ? Math.max(revision, response.getHeader().getRevision() + 1)
                : revision;
    }
}
