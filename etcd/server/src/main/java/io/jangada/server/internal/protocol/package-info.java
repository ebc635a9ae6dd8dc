// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The questions that servers ask each other with {@code RaftHost.ask}: docs/internals/protocol.md. Begin with {@code ServerQuestion}. */
@NullMarked
package io.jangada.server.internal.protocol;

import org.jspecify.annotations.NullMarked;
