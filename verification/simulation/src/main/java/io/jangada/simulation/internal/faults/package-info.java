// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Chooses and causes a world's faults. */
@NullMarked
package io.jangada.simulation.internal.faults;

import org.jspecify.annotations.NullMarked;
