// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Writes a group's state and log into one file, and starts a new group from such a file. {@code ExportFile} has the format. */
@NullMarked
package io.jangada.raftnode.export;

import org.jspecify.annotations.NullMarked;
