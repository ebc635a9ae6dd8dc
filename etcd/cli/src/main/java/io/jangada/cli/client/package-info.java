// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The clients of commands: etcdctl's global flags, TLS, users and connections. One thread owns everything. */
@NullMarked
package io.jangada.cli.client;

import org.jspecify.annotations.NullMarked;
