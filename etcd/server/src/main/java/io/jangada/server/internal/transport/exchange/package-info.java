// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Represents a plain HTTP request and its response. Start with {@code HttpExchange}. */
@NullMarked
package io.jangada.server.internal.transport.exchange;

import org.jspecify.annotations.NullMarked;
