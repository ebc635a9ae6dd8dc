// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The steps of a change of membership. */
@NullMarked
package io.jangada.raftnode.membership;

import org.jspecify.annotations.NullMarked;
