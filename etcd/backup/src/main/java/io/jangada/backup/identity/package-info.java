// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Tells a restarted cluster from a copy with the same cluster ID, without reading its keys (ADR 39). */
@NullMarked
package io.jangada.backup.identity;

import org.jspecify.annotations.NullMarked;
