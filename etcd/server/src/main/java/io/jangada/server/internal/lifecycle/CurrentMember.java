// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.server.internal.member.LocalMember;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the member to the parts that exist before it, such as the ports. Thread-safe. */
final class CurrentMember implements Supplier<Optional<LocalMember>> {
    /** The starting thread writes it once; the Netty loops read it. */
    private volatile @Nullable LocalMember member;

    void set(LocalMember started) {
        member = started;
    }

    /** The member; empty before its group has started. */
    @Override
    public Optional<LocalMember> get() {
        return Optional.ofNullable(member);
    }

    /** The index of the last applied entry; 0 before the group has started. */
    long applied() {
        LocalMember present = member;
        return present == null ? 0 : present.status().applied();
    }
}
