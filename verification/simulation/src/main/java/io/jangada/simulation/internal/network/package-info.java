// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The links between a world's members. */
@NullMarked
package io.jangada.simulation.internal.network;

import org.jspecify.annotations.NullMarked;
