// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** Thrown if a lease with the same ID already exists (etcd: ErrLeaseExists). */
public final class LeaseExistsException extends MvccException {
    private static final long serialVersionUID = 1L;

    private final long leaseId;

    /** @param leaseId the ID that is in use */
    public LeaseExistsException(long leaseId) {
        super("lease already exists");
        this.leaseId = leaseId;
    }

    /** The requested ID. */
    public long leaseId() {
        return leaseId;
    }
}
