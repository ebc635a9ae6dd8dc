// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Handles the requests that only the leader can serve. Other members forward them over the peer connections. Thread-safe. */
@NullMarked
package io.jangada.server.internal.leader;

import org.jspecify.annotations.NullMarked;
