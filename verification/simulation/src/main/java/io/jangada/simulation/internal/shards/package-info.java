// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The clients, the operator and the sleep checks of a world's shards. */
@NullMarked
package io.jangada.simulation.internal.shards;

import org.jspecify.annotations.NullMarked;
