// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.methods;

/** What the audit log says that a call is. A call of any class has a line if the member denies it. */
public enum AuditClass {
    /** It changes keys or leases. A transaction that only reads counts as a read. */
    WRITE,
    /** It checks a password. */
    LOGIN,
    /** It changes the cluster, its users or its history, or copies the whole database. A list of the alarms counts as a read. */
    ADMIN,
    /** It shows keys, leases, users or members. It has a line only with {@code --audit-log-reads}. */
    READ,
    /** Programs repeat it on a timer, and it neither shows nor changes data: a probe, or a lease renewal. */
    NONE
}
