// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * A hash of the history up to a revision. Members with the same compact revision can compare it.
 *
 * @param hash CRC32C, unsigned 32 bits
 * @param compactRevision the compact revision at the time of the hash
 * @param hashRevision the last revision in the hash
 * @param currentRevision the store's revision at the time of the hash
 */
public record KvHash(long hash, long compactRevision, long hashRevision, long currentRevision) {}
