// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/** Receives the store's changes once they are visible. Called on the apply loop; must not block. */
public interface CommitListener {
    /**
     * Called when a batch is committed and visible.
     *
     * @param changes the batch's revisions that changed keys, in ascending order; often none
     * @param revision the store's new revision
     */
    void committed(List<RevisionEvents> changes, long revision);

    /**
     * Called when a restore or an import has replaced the whole state. The store is now at
     * {@code revision}.
     */
    void restored(long revision);
}
