// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lets a service send an answer that is too long for memory (ADR 10). The service announces the answer here, and gives gRPC a placeholder.
 * The package {@code internal} splices the answer into the connection.
 */
@NullMarked
package io.jangada.server.answer;

import org.jspecify.annotations.NullMarked;
