// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The JSON API: it turns HTTP requests and WebSockets into calls. Start with {@code Gateway}. */
@NullMarked
package io.jangada.server.internal.transport.gateway;

import org.jspecify.annotations.NullMarked;
