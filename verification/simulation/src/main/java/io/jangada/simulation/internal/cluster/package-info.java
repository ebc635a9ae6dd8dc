// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The main run: a world's clients, its final checks, and the restored or forced cluster that follows it. */
@NullMarked
package io.jangada.simulation.internal.cluster;

import org.jspecify.annotations.NullMarked;
