// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member's background tasks. It proposes its attributes, the first version, compactions and the grace of the quota. It also becomes lazy
 * while nobody reads.
 */
@NullMarked
package io.jangada.server.internal.duties;

import org.jspecify.annotations.NullMarked;
