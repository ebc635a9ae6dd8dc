// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Transfers and balances leadership. {@code NextLeader} chooses the member. */
@NullMarked
package io.jangada.raftnode.leadership;

import org.jspecify.annotations.NullMarked;
