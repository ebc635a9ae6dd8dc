// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A run with a lock service, which uses the group's time, its timers, and waits for keys. */
@NullMarked
package io.jangada.simulation.internal.locks;

import org.jspecify.annotations.NullMarked;
