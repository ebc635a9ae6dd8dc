// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A blocking client of etcd's API, with its connections, TLS and log-in. */
@NullMarked
package io.jangada.toolclient.connection;

import org.jspecify.annotations.NullMarked;
