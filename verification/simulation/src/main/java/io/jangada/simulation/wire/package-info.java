// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Converts between the checker's types and etcd's messages, for programs that record a history of
 * etcd's API. Immutable, pure.
 */
@NullMarked
package io.jangada.simulation.wire;

import org.jspecify.annotations.NullMarked;
