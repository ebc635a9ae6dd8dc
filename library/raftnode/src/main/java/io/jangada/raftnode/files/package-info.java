// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Lists all files of a host ({@code HostFile}), and has the formats that several of them share. */
@NullMarked
package io.jangada.raftnode.files;

import org.jspecify.annotations.NullMarked;
