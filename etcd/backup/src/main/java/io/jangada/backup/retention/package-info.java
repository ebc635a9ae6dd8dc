// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decides which files of a backup have expired, and which are missing too early (ADR 39). It changes no file.
 *
 * <p>Without {@code --keep}, a writer takes the longest readable period. It ignores the chains that a common run has replaced, and those
 * of other cluster IDs that ended before its cluster's last chain.
 *
 * <p>The files cannot always tell production from a copy. A writer takes these clusters for a restarted production, and applies its own
 * period to production's files:
 * <ul>
 * <li>A clone of the disks.
 * <li>A rolled-back cluster, or an emptied or restored etcd, that has passed the old term and index, and has compacted the backup's last
 * revision. The old term is enough if the endpoints lack a member, or if a VM has returned to a snapshot of its memory.
 * </ul>
 *
 * <p>A clone's period applies even while production's backup runs, in these cases:
 * <ul>
 * <li>Production's chain has no recent heartbeat, for example because the clocks differ, or the clone's backup cannot read that chain.
 * <li>The clone is a VM with a copy of its memory.
 * <li>The clone's backup has taken over an idle production's chain, and restarts before production has begun another one.
 * </ul>
 *
 * <p>A copy of disks from before a restore or a rollback can continue its old chain, and apply its period there. That happens if
 * production's cluster ID, members or endpoints have changed since, if production is a restored Jangada, or if the copy has a VM's
 * memory. Other such copies usually begin a new chain, but can continue an idle production's.
 */
@NullMarked
package io.jangada.backup.retention;

import org.jspecify.annotations.NullMarked;
