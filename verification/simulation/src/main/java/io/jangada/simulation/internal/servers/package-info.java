// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run of whole servers with little memory, under all workloads. */
@NullMarked
package io.jangada.simulation.internal.servers;

import org.jspecify.annotations.NullMarked;
