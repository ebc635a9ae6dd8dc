// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decides which client calls may use memory, reader threads and the log. {@link io.jangada.server.internal.scheduler.Scheduler} explains
 * how.
 */
@NullMarked
package io.jangada.server.internal.scheduler;

import org.jspecify.annotations.NullMarked;
