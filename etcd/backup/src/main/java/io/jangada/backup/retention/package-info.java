// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Decides which files of a backup have expired, and which are missing too early (ADR 39). It changes no file. */
@NullMarked
package io.jangada.backup.retention;

import org.jspecify.annotations.NullMarked;
