// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Refuses a large response if the call did not arrive on a client port. */
@NullMarked
package io.jangada.server.answer.internal;

import org.jspecify.annotations.NullMarked;
