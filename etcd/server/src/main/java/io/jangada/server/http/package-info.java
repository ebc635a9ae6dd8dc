// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The public classes that open the client ports. The code that serves their connections is in {@code transport}. Owned by the Netty
 * loops.
 *
 * <p>Layer: transport.
 */
@NullMarked
package io.jangada.server.http;

import org.jspecify.annotations.NullMarked;
