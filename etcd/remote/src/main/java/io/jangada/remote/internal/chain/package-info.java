// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The files of a continuous backup, and the moments that they cover (ADR 39). Each object belongs to one thread, and blocks it. */
@NullMarked
package io.jangada.remote.internal.chain;

import org.jspecify.annotations.NullMarked;
