// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run in which data losses, outages and membership changes overlap. */
@NullMarked
package io.jangada.simulation.internal.repair;

import org.jspecify.annotations.NullMarked;
