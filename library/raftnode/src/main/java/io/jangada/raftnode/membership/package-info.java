// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The steps of a change of membership, and the wait for the members' versions. */
@NullMarked
package io.jangada.raftnode.membership;

import org.jspecify.annotations.NullMarked;
