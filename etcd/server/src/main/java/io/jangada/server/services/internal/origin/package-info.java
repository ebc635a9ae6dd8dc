// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Records how a cluster was created, to distinguish restored, imported and force-created clusters (ADR 14). Not API. */
@NullMarked
package io.jangada.server.services.internal.origin;

import org.jspecify.annotations.NullMarked;
