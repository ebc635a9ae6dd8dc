// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Which generation of a group is valid after a recovery in place, and how hosts tell each other. */
@NullMarked
package io.jangada.raftnode.generations;

import org.jspecify.annotations.NullMarked;
