// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The checks that hold for all workloads. */
@NullMarked
package io.jangada.simulation.internal.check;

import org.jspecify.annotations.NullMarked;
