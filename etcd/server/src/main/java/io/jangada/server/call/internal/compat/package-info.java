// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The services' side of {@code transport.internal.compat}, which explains it. No member runs this code. */
@NullMarked
package io.jangada.server.call.internal.compat;

import org.jspecify.annotations.NullMarked;
