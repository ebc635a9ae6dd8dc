// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** Thrown if the requested revision does not exist yet (etcd: ErrFutureRev). */
public final class FutureRevisionException extends MvccException {
    private static final long serialVersionUID = 1L;

    private final long revision;
    private final long currentRevision;

    /** An exception for {@code revision}, which is above {@code currentRevision}. */
    public FutureRevisionException(long revision, long currentRevision) {
        super("mvcc: required revision is a future revision");
        this.revision = revision;
        this.currentRevision = currentRevision;
    }

    /** The requested revision. */
    public long revision() {
        return revision;
    }

    /** The latest revision. */
    public long currentRevision() {
        return currentRevision;
    }
}
