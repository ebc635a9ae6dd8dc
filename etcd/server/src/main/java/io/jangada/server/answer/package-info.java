// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lets a service send an answer that is too long for memory (ADR 10). The client port asks for its parts one by one. Only behind gRPC's own
 * server does the answer need a placeholder.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.answer;

import org.jspecify.annotations.NullMarked;
