// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Validates and executes reads and writes of keys. Start with {@code KvReads} or {@code KvWrites}.
 *
 * <p>{@code WriteCall} waits for a turn, which is sized by {@code WriteCost}. {@code RequestAdmission} checks that every member has the
 * memory to apply the write.
 */
@NullMarked
package io.jangada.server.internal.kv;

import org.jspecify.annotations.NullMarked;
