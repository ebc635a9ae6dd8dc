// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The log that all groups share: its writer, its memory, and each group's part as the core reads it. */
@NullMarked
package io.jangada.raftnode.storage;

import org.jspecify.annotations.NullMarked;
