// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Fails and crashes each file call of work on real directories. */
@NullMarked
package io.jangada.server.internal.files;

import org.jspecify.annotations.NullMarked;
