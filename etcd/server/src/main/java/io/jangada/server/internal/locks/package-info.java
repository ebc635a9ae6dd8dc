// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The Lock and Election services. Their clients wait in queues of keys. */
@NullMarked
package io.jangada.server.internal.locks;

import org.jspecify.annotations.NullMarked;
