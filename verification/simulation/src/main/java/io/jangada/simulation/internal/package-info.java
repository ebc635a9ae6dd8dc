// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The virtual platform on which the simulator runs a whole member. It is not an API. */
@NullMarked
package io.jangada.simulation.internal;

import org.jspecify.annotations.NullMarked;
