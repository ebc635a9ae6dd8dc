// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A call's context, which each layer passes to the next, and the ways to respond. Start with {@code RequestContext}. {@code LongAnswer} is
 * a response that is too large for memory, so the client port asks for its parts one by one (ADR 10).
 */
@NullMarked
package io.jangada.server.internal.call;

import org.jspecify.annotations.NullMarked;
