// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Runs whole members in one thread and in virtual time, with faults. A run takes a seed and returns
 * a verdict. Everything is derived from the seed and belongs to the thread that runs it.
 */
@NullMarked
package io.jangada.simulation;

import org.jspecify.annotations.NullMarked;
