// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The replicated state machine: it applies each log entry to the store. Owned by the apply loop. */
@NullMarked
package io.jangada.server.internal.apply;

import org.jspecify.annotations.NullMarked;
