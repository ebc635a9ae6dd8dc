// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Defines the control messages and the format of log entries: docs/internals/protocol.md. Start with {@code PeerMessage}. */
@NullMarked
package io.jangada.raftnode.protocol.internal;

import org.jspecify.annotations.NullMarked;
