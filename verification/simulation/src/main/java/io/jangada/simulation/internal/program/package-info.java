// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The run of a program whose version and limits change. */
@NullMarked
package io.jangada.simulation.internal.program;

import org.jspecify.annotations.NullMarked;
