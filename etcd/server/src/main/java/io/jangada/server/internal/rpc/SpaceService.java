// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.internal.SpaceRequest;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Turn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the calls of a scan. Each step takes one of its caller's turns for long reads, and the work stops when the calls do. A scan
 * proposes nothing, so it needs neither a majority nor free space. Thread-safe.
 */
public final class SpaceService implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(SpaceService.class);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
    private static final Status TOO_MANY = Status.RESOURCE_EXHAUSTED.withDescription(
            "jangada: the member has reached its limit of " + SpaceScans.SCANS_MAX
                    + " concurrent space usage scans (jangada du): retry later. An abandoned scan expires after "
                    + SpaceScans.IDLE_MAX.toSeconds() + " s");
    private static final Status UNKNOWN = Status.NOT_FOUND.withDescription(
            "jangada: space usage scan not found: the scan has expired, the member has restarted, or a proxy chose"
                    + " a different member; start the scan again");
    private static final Status FAILED = Status.INTERNAL
            .withDescription("jangada: the space usage scan failed: see the member's log");

    private final LocalMember member;
    private final SpaceScans scans;

    private SpaceService(LocalMember member, SpaceScans scans) {
        this.member = member;
        this.scans = scans;
    }

    /** Serves the store of {@code member}. */
    public static SpaceService start(LocalMember member, RandomGenerator random) {
        SpaceService service = new SpaceService(member, new SpaceScans(member.store(),
                Math.max(0, member.config().quotaBackendBytes()), member::nanos, random));
        member.loop().execute(service::expire);
        return service;
    }

    private void expire() {
        member.loop().schedule(this::expire, EXPIRY_INTERVAL.toNanos());
        scans.expire();
    }

    /** Answers a call. Does not block. */
    public void answer(RequestContext context, SpaceRequest request,
            StreamObserver<SpaceResponse> out) {
        if (request.getScan() == 0) {
            scans.begin(request.getPrefix()).ifPresentOrElse(
                    id -> send(SpaceResponse.newBuilder().setScan(id).build(), out),
                    () -> out.onError(TOO_MANY.asRuntimeException()));
            return;
        }
        context.ticket().ask(Lane.LONG_READS, 1, member.loop(), turn -> {
            try {
                member.readers().execute(() -> step(request.getScan(), turn, out));
            } catch (RejectedExecutionException _) {
                turn.end();
                out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            }
        });
    }

    private void step(long id, Turn turn, StreamObserver<SpaceResponse> out) {
        Optional<SpaceResponse> response;
        try {
            response = scans.step(id);
        } catch (RuntimeException unreadable) {
            LOGGER.warn("failed to read the database for a space usage scan (jangada du)",
                    unreadable);
            out.onError(FAILED.asRuntimeException());
            return;
        } finally {
            turn.end();
        }
        response.ifPresentOrElse(found -> send(found, out),
                () -> out.onError(UNKNOWN.asRuntimeException()));
    }

    private static void send(SpaceResponse response, StreamObserver<SpaceResponse> out) {
        out.onNext(response);
        out.onCompleted();
    }

    @Override
    public void close() {
        scans.close();
    }
}
