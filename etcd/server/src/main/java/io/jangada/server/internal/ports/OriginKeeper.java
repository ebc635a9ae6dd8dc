// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.tcp.Admission;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits the peers that have this member's {@link Origin}. It stores what it learns from a peer before it admits that peer, or shows the
 * news to another. Thread-safe: one lock for decisions; the directory publishes the origin.
 */
public final class OriginKeeper implements Admission {
    private static final Logger LOGGER = LoggerFactory.getLogger(OriginKeeper.class);

    private final DataDirectory data;
    private final RandomGenerator random;

    /** Blocks while a restored member stores its number, at its first start. */
    public OriginKeeper(DataDirectory data, RandomGenerator random) throws IOException {
        this.data = data;
        this.random = random;
        store(origin().entered(data.identity().memberId(), random.nextLong()));
        if (origin().isNewCluster()) {
            logOrigin();
        }
    }

    private Origin origin() {
        return data.identity().origin();
    }

    @Override
    public Bytes credential() {
        return origin().encode();
    }

    @Override
    public boolean mustBeChecked() {
        return origin().isNewCluster();
    }

    @Override
    public synchronized Verdict admit(long peer, Bytes credential) {
        long self = data.identity().memberId();
        Optional<Origin> theirs = Origin.decode(credential);
        if (theirs.isEmpty()) {
            return new Refused(
                    ("member %x cannot verify that member %x belongs to the same cluster, because member %x runs a"
                            + " later version: upgrade member %x")
                            .formatted(self, peer, peer, self));
        }
        try {
            return verdict(origin().meet(self, peer, theirs.get(), random.nextLong()));
        } catch (IOException failed) {
            return new Refused(
                    ("member %x failed to update its identity file, which records how the cluster was created;"
                            + " check that member's disk: %s")
                            .formatted(self, failed));
        }
    }

    private Verdict verdict(Origin.Meeting meeting) throws IOException {
        return switch (meeting) {
            case Origin.Agreed(Origin next) -> {
                store(next);
                yield new Admitted();
            }
            case Origin.Waiting(Origin next) -> {
                store(next);
                yield new Refused(
                        next.isImported()
                                ? "a majority of the imported members has not started yet: start the remaining members"
                                : "a majority of the restored members has not started yet: start the remaining members");
            }
            case Origin.Refused(String reason) -> new Refused(reason);
            case Origin.Superseded(String reason) -> new Removed(reason);
        };
    }

    private void store(Origin next) throws IOException {
        Origin before = origin();
        if (!next.equals(before)) {
            data.replace(data.identity().with(next));
            if (before.isUndecided() && next.isNewCluster()) {
                logOrigin();
            }
        }
    }

    private void logOrigin() {
        LOGGER.info(
                "this cluster was created by a restore, an import or --force-new-cluster, and refuses members"
                        + " of the previous cluster"
                        + " origin=\"{}\"",
                origin());
    }
}
