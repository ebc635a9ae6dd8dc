// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** From a proposal of this member to its result. Begin with {@code Proposals}. */
@NullMarked
package io.jangada.raftnode.proposals;

import org.jspecify.annotations.NullMarked;
