// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds signs that a cluster is not the source of a chain, without reading its keys (ADR 39). */
@NullMarked
package io.jangada.backup.identity;

import org.jspecify.annotations.NullMarked;
