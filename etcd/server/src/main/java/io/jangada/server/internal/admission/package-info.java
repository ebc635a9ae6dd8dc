// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Checks before a proposal that every member has the memory to apply it. */
@NullMarked
package io.jangada.server.internal.admission;

import org.jspecify.annotations.NullMarked;
