// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;

/**
 * The size of the first key-values of a range. Immutable.
 *
 * @param count the number of key-values
 * @param bytes the size of their encodings, each with a varint for its length
 * @param last the last of their keys; empty if there is none
 * @param hasMore whether the range has more key-values
 */
public record RangeSize(long count, long bytes, ByteString last, boolean hasMore) {}
