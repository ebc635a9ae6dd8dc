// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Text for the operator, in etcdctl's formats and safe for a terminal, and the failure that ends a command. */
@NullMarked
package io.jangada.toolclient.output;

import org.jspecify.annotations.NullMarked;
