// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads a past state out of a continuous backup, without a cluster. Each object belongs to one thread, and blocks it. */
@NullMarked
package io.jangada.backup.restore;

import org.jspecify.annotations.NullMarked;
