// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Operations on a stopped member's data: restore, etcd import and its rollback, {@code --force-new-cluster} and export. */
@NullMarked
package io.jangada.server.internal.restore;

import org.jspecify.annotations.NullMarked;
