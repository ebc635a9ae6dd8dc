// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A group's status. Not API: the client builds it from its messages, and the server words its facts. */
@NullMarked
package io.jangada.raftnode.status.internal;

import org.jspecify.annotations.NullMarked;
