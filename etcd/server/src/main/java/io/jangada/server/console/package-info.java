// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The web console: its page, and the answers to the page's requests. Thread-safe.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.console;

import org.jspecify.annotations.NullMarked;
