// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Tracks the other hosts ({@code Peers}), their addresses ({@code AddressBook}) and their health ({@code PeerHealth}). */
@NullMarked
package io.jangada.raftnode.peers;

import org.jspecify.annotations.NullMarked;
