// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Derives a member's memory sizes and thread counts from the machine's resources, and tells the memory of a message. */
@NullMarked
package io.jangada.server.internal.sizes;

import org.jspecify.annotations.NullMarked;
