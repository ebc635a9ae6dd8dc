// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The service that receives the data during a live migration (ADR 27). */
@NullMarked
package io.jangada.server.services.internal.standby;

import org.jspecify.annotations.NullMarked;
