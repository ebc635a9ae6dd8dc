// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Defines the requests that servers send each other with {@code RaftHost.ask}: docs/internals/protocol.md. Start with
 * {@code ServerQuestion}.
 */
@NullMarked
package io.jangada.server.internal.protocol;

import org.jspecify.annotations.NullMarked;
