// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.duties.LazyMember;
import io.jangada.server.internal.member.LocalMember;
import java.util.concurrent.CompletableFuture;

/** A running member, as its front door sees it. Thread-safe. */
public record ServingMember(LocalMember member, Restrictions restrictions, AuthStore auth,
        LazyMember lazy) implements MemberState {
    @Override
    public boolean hasLeader() {
        return member.status().leader() != 0;
    }

    @Override
    public boolean isLearner() {
        return member.isLearner();
    }

    @Override
    public boolean isCorrupt() {
        return restrictions.isCorrupt();
    }

    @Override
    public boolean hasLoss() {
        return member.hasLoss();
    }

    @Override
    public boolean isFenced() {
        return restrictions.isFenced();
    }

    @Override
    public StandbyRecord standby() {
        return restrictions.standby();
    }

    @Override
    public boolean checksPermissions() {
        return auth.state().enabled();
    }

    @Override
    public CompletableFuture<?> read() {
        return lazy.read();
    }
}
