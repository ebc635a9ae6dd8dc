// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Validates and executes {@code KvService} requests. Start with {@code KvReads} or {@code KvWrites}. */
@NullMarked
package io.jangada.server.services.internal.kv;

import org.jspecify.annotations.NullMarked;
