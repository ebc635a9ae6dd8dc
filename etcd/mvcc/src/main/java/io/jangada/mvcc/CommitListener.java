// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/** Learns which changes have become visible. Called on the apply loop; must not block. */
public interface CommitListener {
    /**
     * A batch is committed and visible.
     *
     * @param changes its revisions that changed keys, in ascending order; often none
     * @param revision the store's new revision
     */
    void committed(List<RevisionEvents> changes, long revision);

    /** A state at {@code revision} has replaced the whole state. */
    void restored(long revision);
}
