// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Writes and caches the log that all groups share, and gives each group's Raft core its entries. */
@NullMarked
package io.jangada.raftnode.storage;

import org.jspecify.annotations.NullMarked;
