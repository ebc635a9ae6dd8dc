// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Text for operators and their scripts: log messages, error lines and sizes. Not API. */
@NullMarked
package io.jangada.server.internal.text;

import org.jspecify.annotations.NullMarked;
