// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds the file that a configured path leads to. */
@NullMarked
package io.jangada.server.internal.paths;

import org.jspecify.annotations.NullMarked;
