// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The flags and the prompt of {@code undo}. */
@NullMarked
package io.jangada.cli.internal.undo;

import org.jspecify.annotations.NullMarked;
