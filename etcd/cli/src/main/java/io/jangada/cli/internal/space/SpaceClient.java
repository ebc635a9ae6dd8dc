// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.space;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.api.internal.SpaceReport;
import io.jangada.api.internal.SpaceRequest;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.cli.print.StandardError;
import io.jangada.server.internal.health.ReportService;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.GoText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Drives a member's scan, and shows its progress on standard error. Stateless; blocks. */
final class SpaceClient {
    /** A step may wait behind the long reads of other clients. */
    private static final Duration STEP_TIMEOUT_MIN = Duration.ofMinutes(1);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    private SpaceClient() {}

    /**
     * Scans the keys with {@code prefix} on the first member that serves; empty if {@code hasTime} ends the scan early.
     *
     * @throws StatusRuntimeException if the member refuses, or does not answer
     */
    static Optional<SpaceReport> scan(EtcdClient etcd, ByteString prefix, BooleanSupplier hasTime) {
        Channel member = etcd.channel();
        SpaceResponse response = ClientCalls.blockingUnaryCall(member, ReportService.SPACE,
                within(etcd.requestTimeoutMillis()).withWaitForReady(),
                SpaceRequest.newBuilder().setPrefix(prefix).build());
        SpaceRequest step = SpaceRequest.newBuilder().setScan(response.getScan()).build();
        long stepMillis = Math.max(etcd.requestTimeoutMillis(), STEP_TIMEOUT_MIN.toMillis());
        long toldNanos = System.nanoTime();
        while (!response.hasReport()) {
            if (!hasTime.getAsBoolean()) {
                return Optional.empty();
            }
            if (System.nanoTime() - toldNanos >= PROGRESS_INTERVAL.toNanos()) {
                toldNanos = System.nanoTime();
                StandardError.say("measuring the keys: " + GoText.size(response.getScannedBytes()));
            }
            response = ClientCalls.blockingUnaryCall(member, ReportService.SPACE,
                    within(stepMillis), step);
        }
        return Optional.of(response.getReport());
    }

    private static CallOptions within(long millis) {
        return CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }
}
