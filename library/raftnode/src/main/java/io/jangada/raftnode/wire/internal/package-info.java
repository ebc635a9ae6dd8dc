// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Writes and reads fields, and finds a message's kind by its tag. The server uses these classes too; they are no API. */
@NullMarked
package io.jangada.raftnode.wire.internal;

import org.jspecify.annotations.NullMarked;
