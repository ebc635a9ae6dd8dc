// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** {@code jangada train}: runs members under load, so that the JVM can create its AOT cache. */
@NullMarked
package io.jangada.cli.internal.train;

import org.jspecify.annotations.NullMarked;
