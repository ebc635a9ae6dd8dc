// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A member's data directory: its lock, its identity, and data that is set aside for a rebuild. */
@NullMarked
package io.jangada.server.internal.datadir;

import org.jspecify.annotations.NullMarked;
