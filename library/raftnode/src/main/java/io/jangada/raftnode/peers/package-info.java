// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The other hosts: which there are ({@code Peers}), where ({@code AddressBook}), and in what state ({@code PeerHealth}). */
@NullMarked
package io.jangada.raftnode.peers;

import org.jspecify.annotations.NullMarked;
