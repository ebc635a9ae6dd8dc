// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Admits writes to the log. {@code WriteCall} waits for a turn, which is sized by {@code WriteCost}. {@code RequestAdmission} checks that
 * every member has the memory to apply the write.
 */
@NullMarked
package io.jangada.server.services.internal.writes;

import org.jspecify.annotations.NullMarked;
