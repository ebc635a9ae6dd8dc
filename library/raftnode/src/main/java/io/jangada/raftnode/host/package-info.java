// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The wiring behind the API. {@code OpenHost} connects the parts of a host, and {@code RunningNode} those of a group. */
@NullMarked
package io.jangada.raftnode.host;

import org.jspecify.annotations.NullMarked;
