// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotSource;
import io.jangada.raftnode.AppliedState;
import java.io.IOException;

/** A snapshot that this member can send to others. */
interface SendableSnapshot {

    /** The position of its state. */
    AppliedState at();

    /** The size of a transfer. */
    long bytes();

    /** Opens the content for one transfer. Any thread that may block. */
    SnapshotSource open() throws IOException;
}
