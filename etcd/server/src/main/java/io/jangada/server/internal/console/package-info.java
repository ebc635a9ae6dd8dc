// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Serves the web console's page and its data. Thread-safe. */
@NullMarked
package io.jangada.server.internal.console;

import org.jspecify.annotations.NullMarked;
