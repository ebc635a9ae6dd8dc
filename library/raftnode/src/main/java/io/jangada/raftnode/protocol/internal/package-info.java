// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What members exchange beside Raft's own messages, and what they put into entries: docs/internals/protocol.md. Begin with {@code PeerMessage}. */
@NullMarked
package io.jangada.raftnode.protocol.internal;

import org.jspecify.annotations.NullMarked;
