// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The errors that clients see: etcd's codes and messages. Immutable. */
@NullMarked
package io.jangada.server.internal.error;

import org.jspecify.annotations.NullMarked;
