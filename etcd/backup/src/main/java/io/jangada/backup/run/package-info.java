// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The engine of {@code jangada backup run} (ADR 39). Unless a class says otherwise, it belongs to the command's thread, and blocks it. */
@NullMarked
package io.jangada.backup.run;

import org.jspecify.annotations.NullMarked;
