// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Serves the web console's page and its data. Thread-safe.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.console;

import org.jspecify.annotations.NullMarked;
