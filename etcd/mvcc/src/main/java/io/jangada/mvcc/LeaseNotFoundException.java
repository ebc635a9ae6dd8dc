// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** Thrown if no lease has the requested ID (etcd: ErrLeaseNotFound). */
public final class LeaseNotFoundException extends MvccException {
    private static final long serialVersionUID = 1L;

    private final long leaseId;

    /** @param leaseId the ID without a lease */
    public LeaseNotFoundException(long leaseId) {
        super("lease not found");
        this.leaseId = leaseId;
    }

    /** The requested ID. */
    public long leaseId() {
        return leaseId;
    }
}
