// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The messages that members send each other beside Raft's own, and the values in them: docs/protocol.md. Begin with {@code PeerMessage}.
 */
@NullMarked
package io.jangada.raftnode.protocol.internal;

import org.jspecify.annotations.NullMarked;
