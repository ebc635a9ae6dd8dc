// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A run in which hosts start on the wrong volumes: empty ones, or those of another history. */
@NullMarked
package io.jangada.simulation.internal.volumes;

import org.jspecify.annotations.NullMarked;
