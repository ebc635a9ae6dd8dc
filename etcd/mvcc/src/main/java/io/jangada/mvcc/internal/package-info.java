// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Types that only the server uses. Not API. */
@NullMarked
package io.jangada.mvcc.internal;

import org.jspecify.annotations.NullMarked;
