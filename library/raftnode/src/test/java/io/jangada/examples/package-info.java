// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The examples of README.md and docs/library/embedding.md, as tests. They use only the public API. */
@NullMarked
package io.jangada.examples;

import org.jspecify.annotations.NullMarked;
