// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Puts keys of a running cluster back as they were. Each object belongs to one thread, and blocks it. */
@NullMarked
package io.jangada.backup.undo;

import org.jspecify.annotations.NullMarked;
