// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lets a call wait for the scheduler to give it memory or a reader thread, and completes its response. Start with {@code ScheduledCall}.
 */
@NullMarked
package io.jangada.server.internal.turns;

import org.jspecify.annotations.NullMarked;
