// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.backup;

/**
 * The figures of a snapshot file, as etcdutl reports them, and the number of keys.
 *
 * @param hash CRC-32C of the names of the buckets and all rows, as an unsigned number
 * @param revision of the last change
 * @param rows in all buckets
 * @param bytes of the database, without the SHA-256 after it
 * @param keys that exist at that revision
 * @param version of the state's format, which etcd 3.6 and later write; empty if missing
 */
public record SnapshotStatus(long hash, long revision, long rows, long bytes, long keys,
        String version) {}
