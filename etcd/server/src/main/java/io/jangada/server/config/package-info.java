// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A member's configuration: etcd's flags, parsed and checked. Immutable values. */
@NullMarked
package io.jangada.server.config;

import org.jspecify.annotations.NullMarked;
