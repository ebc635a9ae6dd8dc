// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A call's context, which each layer passes to the next. Start with {@code RequestContext}.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.call.internal;

import org.jspecify.annotations.NullMarked;
