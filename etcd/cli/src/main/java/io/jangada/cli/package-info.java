// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The program: {@code Main} finds a command among those that {@code Tool} lists. Only the commands that list or run other commands are
 * here.
 *
 * <p>The package {@code command} has the commands of etcd's tools, and each larger command of Jangada has its own package.
 */
@NullMarked
package io.jangada.cli;

import org.jspecify.annotations.NullMarked;
