// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The refusal of a long response to a call that has no client port. */
@NullMarked
package io.jangada.server.answer.internal;

import org.jspecify.annotations.NullMarked;
