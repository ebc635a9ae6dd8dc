// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Tracks this member's proposals until they have a result. Start with {@code Proposals}. */
@NullMarked
package io.jangada.raftnode.proposals;

import org.jspecify.annotations.NullMarked;
