// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads a group's log at startup, passes appends to the log writer, and compacts the log. */
@NullMarked
package io.jangada.raftnode.log;

import org.jspecify.annotations.NullMarked;
