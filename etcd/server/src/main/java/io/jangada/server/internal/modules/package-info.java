// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The server's access to the library's modules. */
@NullMarked
package io.jangada.server.internal.modules;

import org.jspecify.annotations.NullMarked;
