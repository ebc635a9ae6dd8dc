// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads the command line and the environment as etcd's programs do, and completes commands in a shell. */
@NullMarked
package io.jangada.cli.internal.arguments;

import org.jspecify.annotations.NullMarked;
