// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Makes, converts and saves the data of a stopped member: restore, import from etcd and rollback, forced clusters, export. */
@NullMarked
package io.jangada.server.lifecycle.internal.restore;

import org.jspecify.annotations.NullMarked;
