// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a host ({@code OpenHost}) and its groups ({@code RunningNode}). {@code GroupEngine} takes each event of a group, and carries out
 * each {@code Ready}: start there. {@code PeerMessageHandler} passes on what the network delivers.
 */
@NullMarked
package io.jangada.raftnode.host;

import org.jspecify.annotations.NullMarked;
