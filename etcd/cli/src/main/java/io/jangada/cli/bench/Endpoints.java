// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.time.Duration;
import java.util.List;

/** Finds the endpoints for a benchmark. Blocks. */
public final class Endpoints {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private Endpoints() {}

    /**
     * Waits until each endpoint answers a linearizable read of {@code key}.
     *
     * @throws CommandFailure if one has not done so after {@code patience}
     * @throws StatusRuntimeException if the user may not read the key
     */
    public static void await(EtcdClient etcd, ByteString key, Duration patience)
            throws InterruptedException {
        long endNanos = System.nanoTime() + patience.toNanos();
        for (String endpoint : etcd.endpoints()) {
            for (Status last = read(etcd, endpoint, key); !last.isOk(); last = read(etcd, endpoint,
                    key)) {
                if (System.nanoTime() - endNanos >= 0) {
                    throw CommandFailure.error(endpoint + " did not become available within "
                            + patience.toSeconds() + " s (--await): " + Refusals.text(last));
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    private static Status read(EtcdClient etcd, String endpoint, ByteString key) {
        try {
            etcd.kv(endpoint).range(RangeRequest.newBuilder().setKey(key).build());
            return Status.OK;
        } catch (StatusRuntimeException refused) {
            Status.Code code = refused.getStatus().getCode();
            if (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED) {
                throw refused;
            }
            return refused.getStatus();
        }
    }

    /**
     * The leader's endpoint alone.
     *
     * @throws CommandFailure if no endpoint leads
     */
    public static List<String> ofLeader(EtcdClient etcd) {
        for (String endpoint : etcd.endpoints()) {
            StatusResponse status = etcd.maintenance(endpoint)
                    .status(StatusRequest.getDefaultInstance());
            if (status.getLeader() == status.getHeader().getMemberId()) {
                return List.of(endpoint);
            }
        }
        throw CommandFailure
                .error("--target is leader, but none of " + etcd.endpoints()
                        + " is the leader: add the leader to --endpoints");
    }
}
