// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

/** Why a chain may not be a cluster's past. */
public enum Doubt {
    /** The chain belongs to an unrelated cluster, or a restore has changed the ID. */
    OTHER_CLUSTER("the cluster has another ID"),
    /** The cluster was restored or emptied. */
    BEHIND("the cluster is behind the chain"),
    /** Release 0.5.0 wrote the whole chain. */
    NO_IDENTITY(
            "no member shows that it has run since the chain's end, and the chain does not identify its source"),
    /** Only a member that has kept running tells the original from a copy of its disks. */
    NO_RUN("no member is known to have run since the chain's end"),
    /** A copy runs elsewhere, or the membership has changed since the last segment. */
    OTHER_MEMBERS("the members have other IDs or URLs"),
    /** A copy can advertise the URLs of the original. */
    OTHER_ENDPOINTS("the chain was recorded at other endpoints"),
    /** Only Jangada has origins. */
    OTHER_ORIGIN("the cluster was restored, imported, emptied or started with --force-new-cluster"),
    /** A restore resets the term and the index, and an older disk has lower ones. */
    OTHER_LOG("the cluster's Raft term or index is too low, as after a restore or a disk rollback"),
    /** The snapshot may still be on its way. */
    NO_SNAPSHOT("the chain has no snapshot that restores its end"),
    /** The cluster no longer has the keys to compare. */
    COMPACTED("the cluster has compacted the chain's last revision"),
    /** The two histories have diverged. */
    OTHER_KEYS("the cluster has other keys at the chain's last revision"),
    /** The backup has seen evidence that may be gone now. */
    DIVERGED("a later chain has recorded that the cluster was restored or rolled back"),
    /** Users change without a new revision of the keys. */
    OTHER_USERS("the cluster has older or other users than the chain"),
    /** The comparison reads all keys and users. */
    NO_PERMISSION("only a user with the role root can compare the cluster with the chain"),
    /** A warning has the cause. */
    NOT_COMPARED("the comparison of the cluster with the chain has failed");

    private final String text;

    Doubt(String text) {
        this.text = text;
    }

    /** Whether the evidence shows another history. The other doubts show another address, or lack evidence. */
    public boolean isDivergence() {
        return switch (this) {
            case BEHIND, OTHER_ORIGIN, OTHER_LOG, OTHER_KEYS, DIVERGED, OTHER_USERS -> true;
            case OTHER_CLUSTER, NO_IDENTITY, NO_RUN, OTHER_MEMBERS, OTHER_ENDPOINTS, NO_SNAPSHOT,
                    COMPACTED,
                    NO_PERMISSION, NOT_COMPARED ->
                false;
        };
    }

    /** The reason as a clause, for a message. */
    public String text() {
        return text;
    }
}
