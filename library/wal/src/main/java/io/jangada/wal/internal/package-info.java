// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Parts of this module that Jangada's other modules use too. It is not API, and may change in any release. */
@NullMarked
package io.jangada.wal.internal;

import org.jspecify.annotations.NullMarked;
