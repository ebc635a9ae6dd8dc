// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Proves that a backup's chain is the past of a running cluster (ADR 39). */
@NullMarked
package io.jangada.backup.history;

import org.jspecify.annotations.NullMarked;
