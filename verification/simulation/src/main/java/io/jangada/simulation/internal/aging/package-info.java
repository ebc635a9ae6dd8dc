// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run of a cluster that grows old. */
@NullMarked
package io.jangada.simulation.internal.aging;

import org.jspecify.annotations.NullMarked;
