// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Implements the interfaces that report a group's status. Not API: the client builds them from its messages. */
@NullMarked
package io.jangada.raftnode.status.internal;

import org.jspecify.annotations.NullMarked;
