// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** Thrown if the requested revision is compacted (etcd: ErrCompacted). */
public final class CompactedException extends MvccException {
    private static final long serialVersionUID = 1L;

    private final long revision;
    private final long compactRevision;

    /** An exception for {@code revision}, which is before {@code compactRevision}. */
    public CompactedException(long revision, long compactRevision) {
        super("mvcc: required revision has been compacted");
        this.revision = revision;
        this.compactRevision = compactRevision;
    }

    /** The requested revision. */
    public long revision() {
        return revision;
    }

    /** The revision up to which history is compacted. */
    public long compactRevision() {
        return compactRevision;
    }
}
