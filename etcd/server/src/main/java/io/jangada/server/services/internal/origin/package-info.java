// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A cluster's origin, which tells restored, imported and forced clusters apart (ADR 14). No API. */
@NullMarked
package io.jangada.server.services.internal.origin;

import org.jspecify.annotations.NullMarked;
