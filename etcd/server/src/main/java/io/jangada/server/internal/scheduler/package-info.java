// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Decides which call of which client may use memory, reader threads and the log. */
@NullMarked
package io.jangada.server.internal.scheduler;

import org.jspecify.annotations.NullMarked;
