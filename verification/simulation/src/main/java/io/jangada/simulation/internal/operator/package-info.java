// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run in which an operator calls the library's API during faults. */
@NullMarked
package io.jangada.simulation.internal.operator;

import org.jspecify.annotations.NullMarked;
