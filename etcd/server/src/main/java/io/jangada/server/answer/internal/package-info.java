// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Gives services their client's stream, for long answers and resets (ADR 10). This is no API, and may change in any release. */
@NullMarked
package io.jangada.server.answer.internal;

import org.jspecify.annotations.NullMarked;
