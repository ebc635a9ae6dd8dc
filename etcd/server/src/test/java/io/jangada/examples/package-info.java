// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The library's examples that need RocksDB, which the library itself does not depend on. */
@NullMarked
package io.jangada.examples;

import org.jspecify.annotations.NullMarked;
