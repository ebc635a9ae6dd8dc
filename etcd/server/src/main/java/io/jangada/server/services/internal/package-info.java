// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Binds the methods of the services to their handlers, and serves the standby of {@code jangada migrate} (ADR 27). No API. */
@NullMarked
package io.jangada.server.services.internal;

import org.jspecify.annotations.NullMarked;
