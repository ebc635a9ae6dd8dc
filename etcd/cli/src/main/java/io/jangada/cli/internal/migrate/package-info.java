// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The flags of {@code jangada migrate check}, {@code follow} and {@code switch}. The module {@code migrate} does the work. */
@NullMarked
package io.jangada.cli.internal.migrate;

import org.jspecify.annotations.NullMarked;
