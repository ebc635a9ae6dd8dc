// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What applications do with etcd. Each workload checks the promises that it relies on. */
@NullMarked
package io.jangada.simulation.internal.workload;

import org.jspecify.annotations.NullMarked;
