// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Analyzes quota usage for {@code jangada du}, {@code jangada doctor} and the console. */
@NullMarked
package io.jangada.server.services.internal.space;

import org.jspecify.annotations.NullMarked;
