// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Entries that a member proposes by itself: its attributes, the first version, compactions, and the grace of the quota. */
@NullMarked
package io.jangada.server.internal.duties;

import org.jspecify.annotations.NullMarked;
