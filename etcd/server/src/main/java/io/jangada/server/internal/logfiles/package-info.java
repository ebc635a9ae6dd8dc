// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The files and streams that logs go to, and their rotation. */
@NullMarked
package io.jangada.server.internal.logfiles;

import org.jspecify.annotations.NullMarked;
