// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.duties.LazyMember;
import java.util.concurrent.CompletableFuture;

/** What the front door needs to know about its member. Thread-safe; no method blocks. */
public interface MemberState {
    boolean hasLeader();

    /** Whether the member was added as a learner. */
    boolean isLearner();

    /** Whether a CORRUPT alarm is raised for the member. */
    boolean isCorrupt();

    /** Whether the member has lost data, and no leader has replaced its state yet. */
    boolean hasLoss();

    /** Whether a switch has blocked the cluster's writes. */
    boolean isFenced();

    StandbyRecord standby();

    /** Whether authentication is on. */
    boolean checksPermissions();

    /** Records a reader; see {@link LazyMember#read}. */
    CompletableFuture<?> read();
}
