// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run in which data losses, outages and membership changes overlap, and the run whose hosts have not all met. */
@NullMarked
package io.jangada.simulation.internal.repair;

import org.jspecify.annotations.NullMarked;
