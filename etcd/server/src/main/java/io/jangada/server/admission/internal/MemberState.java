// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.admission.internal;

import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.services.internal.duties.LazyMember;
import java.util.concurrent.CompletableFuture;

/** What the front door needs to know about its member. With the defaults, it refuses no call. Thread-safe; no method blocks. */
public interface MemberState {
    /** Has all defaults. */
    MemberState SERVING = new MemberState() {};

    default boolean hasLeader() {
        return true;
    }

    /** Whether the member was added as a learner. */
    default boolean isLearner() {
        return false;
    }

    /** Whether a CORRUPT alarm is raised for the member. */
    default boolean isCorrupt() {
        return false;
    }

    default StandbyRecord standby() {
        return StandbyRecord.getDefaultInstance();
    }

    default boolean checksApiVersion() {
        return false;
    }

    /** Whether authentication is on. */
    default boolean checksPermissions() {
        return false;
    }

    /** Records a reader; see {@link LazyMember#read}. */
    default CompletableFuture<?> read() {
        return CompletableFuture.completedFuture(true);
    }
}
