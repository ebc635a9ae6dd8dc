// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The values behind the interfaces that describe a group. Not API: the client builds them from its messages. */
@NullMarked
package io.jangada.raftnode.status.internal;

import org.jspecify.annotations.NullMarked;
