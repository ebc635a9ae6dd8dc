// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Encodes and decodes message fields, and looks up a message's type by its tag. The server uses these classes too; they are not API. */
@NullMarked
package io.jangada.raftnode.wire.internal;

import org.jspecify.annotations.NullMarked;
