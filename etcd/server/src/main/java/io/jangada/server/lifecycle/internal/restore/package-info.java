// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Works on a stopped member's data: restores, imports from etcd, rollbacks, forced clusters and exports. */
@NullMarked
package io.jangada.server.lifecycle.internal.restore;

import org.jspecify.annotations.NullMarked;
