// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Message;

/**
 * An offer of a snapshot by a peer. Immutable.
 *
 * @param header describes the snapshot
 * @param totalBytes the size of its content; at least 0
 * @param contentId the {@link SnapshotSource#contentId} of its content
 */
public record SnapshotOffer(Message.InstallSnapshot header, long totalBytes, long contentId) {

    /**
     * Whether both offers have the same content, so that a transfer of one can continue with the
     * other.
     */
    public boolean isSameContent(SnapshotOffer that) {
        return totalBytes == that.totalBytes && contentId == that.contentId
                && header.snapshot().id().equals(that.header.snapshot().id());
    }
}
