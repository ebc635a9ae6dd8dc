// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Reads and writes files in bbolt's format. {@link io.jangada.bbolt.BoltWriter} creates a file from
 * sorted rows. {@link io.jangada.bbolt.BoltReader} reads a file that may be malicious. Existing
 * files are never changed.
 *
 * <p>A file consists of pages. Pages 0 and 1 are meta pages, which have the root page of the root
 * bucket. Each bucket is a tree of branch pages above leaf pages. The rows in the root bucket's
 * leaves are the other buckets. All numbers are little-endian. Each object belongs to one thread.
 */
@NullMarked
package io.jangada.bbolt;

import org.jspecify.annotations.NullMarked;
