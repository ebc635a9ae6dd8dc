// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Finds the initial members of a cluster for a member without data: in a registry, which is another etcd, or by SRV records of the DNS.
 * Runs on the starting thread, which it blocks.
 *
 * <p>Layer: life cycle.
 */
@NullMarked
package io.jangada.server.discovery;

import org.jspecify.annotations.NullMarked;
