// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The random numbers of a seed, and which features its run has. */
@NullMarked
package io.jangada.simulation.internal.seed;

import org.jspecify.annotations.NullMarked;
