// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import static io.jangada.server.internal.apply.AppliedLog.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** A member with the real state machine, in virtual time. It is the only voter. */
public final class OneVoter {
    public final VirtualMember virtual = new VirtualMember();
    public final MvccStore store = MvccStore.open(new MemoryBackend());
    public final LocalMember member;

    public OneVoter(int version, ApplyObserver observer) throws Exception {
        AppliedLog.begin(store, version);
        member = virtual.start(store, new Applier(store, List.of(AppliedLog.member(1)), observer));
        settle();
    }

    /** Proposes {@code request} without waiting. */
    public void propose(InternalRaftRequest.Builder request) {
        var _ = member.node().propose(bytes(request));
    }

    public void apply(InternalRaftRequest.Builder request) {
        var applied = member.node().propose(bytes(request));
        assertThat(virtual.loops().runUntil(applied::isDone, Duration.ofSeconds(1))).isTrue();
        AppliedLog.assertAccepted(applied.join());
    }

    public void settle() {
        virtual.loops().runFor(Duration.ofSeconds(5));
    }

    public <T> T read(Function<ReadView, T> read) {
        try (ReadView view = store.view()) {
            return read.apply(view);
        }
    }
}
