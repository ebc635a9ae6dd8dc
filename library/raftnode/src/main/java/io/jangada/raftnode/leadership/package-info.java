// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Changes of the leader that this host brings about. {@code NextLeader} chooses the member. */
@NullMarked
package io.jangada.raftnode.leadership;

import org.jspecify.annotations.NullMarked;
