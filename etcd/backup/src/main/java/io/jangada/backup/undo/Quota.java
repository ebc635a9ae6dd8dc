// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Side;
import java.util.List;

/** Stops an undo before it raises the NOSPACE alarm, which would refuse the writes of all clients. */
final class Quota {
    /** An estimate of what the store adds to a key. */
    private static final int STORED_BYTES_PER_KEY = 64;
    /** What a member adds when it checks a request (etcd: kvOverhead). */
    private static final int CHECKED_BYTES_PER_KEY = 256;

    private final LiveKeys cluster;
    /** Not positive if there is no quota, or the member does not tell it. */
    private final long quotaBytes;

    Quota(LiveKeys cluster) {
        this.cluster = cluster;
        // etcd's status has the quota from 3.6 on.
        quotaBytes = cluster.call(side -> side.status().getDbSizeQuota() != 0 || side.isJangada()
                ? side.status().getDbSizeQuota()
                : side.metric("etcd_server_quota_backend_bytes").orElse(0L));
    }

    void requireForPlan(KeyFile plan) {
        require(cluster.call(Quota::status).getDbSizeInUse(),
                plan.bytes() + plan.count() * STORED_BYTES_PER_KEY);
    }

    /** A member's size lags behind its writes. So this keeps a margin that grows with {@code writtenBytes}, up to 5 % of the quota. */
    void requireForBatch(List<KeyValue> batch, long writtenBytes) {
        require(cluster.call(side -> side.isJangada()
                ? status(side).getDbSizeInUse()
                : status(side).getDbSize()),
                Batches.bytes(batch) + (long) batch.size() * CHECKED_BYTES_PER_KEY
                        + Math.min(writtenBytes, quotaBytes / 20));
    }

    private void require(long usedBytes, long neededBytes) {
        if (quotaBytes > 0 && usedBytes + neededBytes >= quotaBytes) {
            throw CommandFailure.error("the next writes need about " + GoText.size(neededBytes)
                    + ", but the cluster uses "
                    + GoText.size(usedBytes) + " of its quota of " + GoText.size(quotaBytes)
                    + ". Raise --quota-backend-bytes. Compaction would erase the deleted keys from the history, so"
                    + " do not compact unless a backup has them");
        }
    }

    private static StatusResponse status(Side side) {
        return MaintenanceGrpc.newBlockingStub(side.channel())
                .status(StatusRequest.getDefaultInstance());
    }
}
