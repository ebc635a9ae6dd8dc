// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Schedules periodic checks. Not API. */
@NullMarked
package io.jangada.server.internal.time;

import org.jspecify.annotations.NullMarked;
