// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The files of a continuous backup, and the moments that they cover (ADR 39). Each object belongs to one thread, and blocks it.
 *
 * <p>In format version 1, each chain is a directory {@code chain-NUMBER} with these gzip files:
 * <ul>
 * <li>{@code N.segment.gz} holds a batch of revisions (a {@code BackupSegment}), and the SHA-256 of the previous segment.
 * <li>{@code N.snapshot.db.gz} is a full snapshot from a member, taken after segment N.
 * <li>{@code N.manifest.gz} describes that snapshot (a {@code BackupManifest}). The command writes it only after it has read the stored
 *     snapshot back.
 * </ul>
 *
 * <p>A segment or manifest consists of a four-byte format version, a message of backup.proto, and the SHA-256 of both. Each segment has the
 * retention record, so that record survives if an external job deletes older files.
 *
 * <p>A file {@code forgotten/chain-NUMBER} records that the operator has deleted that chain on purpose.
 */
@NullMarked
package io.jangada.backup.chain;

import org.jspecify.annotations.NullMarked;
