// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The main run's machines, with their disks, processes and groups. */
@NullMarked
package io.jangada.simulation.internal.world;

import org.jspecify.annotations.NullMarked;
