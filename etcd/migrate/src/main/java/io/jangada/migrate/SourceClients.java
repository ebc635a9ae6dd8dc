// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.jangada.toolclient.reader.MemberList;
import io.jangada.toolclient.reader.MemberMetrics;
import io.jangada.toolclient.reader.Side;
import java.util.List;

/**
 * The clients of the source, as the metrics of its members show them.
 *
 * @param members of the endpoints that send metrics
 */
record SourceClients(List<MemberMetrics> members, int endpointCount, long voterCount) {
    private static final String RENEWAL = "LeaseKeepAlive";

    static SourceClients of(Side source) {
        List<String> endpoints = source.client().endpoints();
        return new SourceClients(
                endpoints.stream().flatMap(one -> source.client().metrics(one).stream())
                        .map(MemberMetrics::new).toList(),
                endpoints.size(), MemberList.of(source).members().stream()
                        .filter(member -> !member.getIsLearner()).count());
    }

    long renewalStreamCount() {
        return members.stream().mapToLong(one -> one.openCalls(RENEWAL)).sum();
    }

    /** Whether the metrics cover each member that runs. If one member sends metrics, a member that sends none counts as down. */
    boolean showsAllStreams() {
        return !members.isEmpty() && endpointCount >= voterCount;
    }

    /** Whether no client has asked any member for a renewal since that member started. */
    boolean hasNoneRenewed() {
        return members.size() >= voterCount
                && members.stream().allMatch(one -> one.startedCalls(RENEWAL) == 0);
    }

    String words() {
        long watchCount = members.stream().mapToLong(one -> one.openCalls("Watch")).sum();
        if (renewalStreamCount() + watchCount > 0) {
            return "the source still has clients. Streams that renew leases: "
                    + renewalStreamCount() + ". Streams that watch: " + watchCount
                    + ", with that of \"migrate follow\" until it ends. Run this command again for a new count.";
        }
        return members.size() >= voterCount
                ? "the source has no clients with a stream that renews leases or watches."
                : (voterCount - members.size())
                        + " of the source's members send no /metrics at --endpoints, so they may still have clients.";
    }
}
