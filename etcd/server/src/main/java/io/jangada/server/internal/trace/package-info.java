// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Records timelines for slow requests and for requests that a client traces. A timeline shows each step with its time. Thread-safe. */
@NullMarked
package io.jangada.server.internal.trace;

import org.jspecify.annotations.NullMarked;
