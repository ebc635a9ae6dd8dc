// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The commands of {@code jangada backup}. */
@NullMarked
package io.jangada.cli.internal.backup;

import org.jspecify.annotations.NullMarked;
