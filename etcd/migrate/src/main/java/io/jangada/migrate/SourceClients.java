// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.jangada.toolclient.reader.MemberMetrics;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.util.List;

/** Tells whether clients still use the source after a switch. Its metrics show their streams. Stateless. */
final class SourceClients {
    private SourceClients() {}

    static void report(Side source, Progress progress) {
        List<MemberMetrics> members = source.answeringEndpoints().stream()
                .flatMap(one -> source.client().metrics(one).stream())
                .map(MemberMetrics::new).toList();
        long renewalCount = members.stream().mapToLong(one -> one.openCalls("LeaseKeepAlive"))
                .sum();
        long watchCount = members.stream().mapToLong(one -> one.openCalls("Watch")).sum();
        int unknownCount = source.client().endpoints().size() - members.size();
        if (renewalCount + watchCount > 0) {
            progress.say("the source still has clients. Streams that renew leases: " + renewalCount
                    + ". Streams that watch: " + watchCount
                    + ", with that of \"migrate follow\" until it ends. Point the clients at the target, and"
                    + " run this command again for a new count.");
        } else if (unknownCount == 0) {
            progress.say("the source has no clients that renew leases or watch.");
        }
        if (unknownCount > 0) {
            progress.say(unknownCount
                    + " of the source's members do not send /metrics, so they may still have clients.");
        }
        progress.say(
                "Move every client off the source. A client that stays there would believe that it still holds its"
                        + " lock, while the target"
                        + " grants that lock to a different client.");
    }
}
