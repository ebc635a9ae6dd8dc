// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lets a service stream a response that is too large for memory (ADR 10). The client port asks for its parts one by one.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.answer;

import org.jspecify.annotations.NullMarked;
