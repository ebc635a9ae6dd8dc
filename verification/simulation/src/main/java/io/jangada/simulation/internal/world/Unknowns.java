// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.checker.history.Request;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.wire.EtcdWords;
import java.util.HashSet;
import java.util.Set;

/** Counts what happened to writes whose clients got no answer. */
public final class Unknowns {
    private final RarePoints marks;
    private final Set<ByteString> applied = new HashSet<>();
    private final Set<ByteString> unknown = new HashSet<>();

    Unknowns(RarePoints marks) {
        this.marks = marks;
    }

    /**
     * Records that a client has given up waiting for the answer to {@code request}. Each value is
     * written only once, so it identifies the request.
     */
    public void ended(Request request) {
        marks.see(RarePoints.Point.UNKNOWN);
        if (request instanceof Request.Put put) {
            ByteString value = EtcdWords.bytes(put.value());
            if (applied.contains(value)) {
                marks.see(RarePoints.Point.UNKNOWN_BUT_APPLIED);
            } else {
                unknown.add(value);
            }
        }
    }

    /** Records that the cluster applied {@code request}. */
    public void applied(InternalRaftRequest request) {
        if (request.hasPut()) {
            applied.add(request.getPut().getValue());
            if (unknown.remove(request.getPut().getValue())) {
                marks.see(RarePoints.Point.UNKNOWN_AND_APPLIED_LATER);
            }
        }
    }

    /** Called when the cluster applies nothing more. */
    public void end() {
        if (!unknown.isEmpty()) {
            marks.see(RarePoints.Point.UNKNOWN_AND_NEVER_APPLIED);
        }
    }
}
