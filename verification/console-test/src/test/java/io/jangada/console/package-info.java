// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The console's page in a browser. */
@NullMarked
package io.jangada.console;

import org.jspecify.annotations.NullMarked;
