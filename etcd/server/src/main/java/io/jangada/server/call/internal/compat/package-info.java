// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Connects the services to {@code transport.internal.compat}. No member runs this code. */
@NullMarked
package io.jangada.server.call.internal.compat;

import org.jspecify.annotations.NullMarked;
