// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The program that tests clusters (verification/proof/README.md). The main thread owns all of it. */
@NullMarked
package io.jangada.proof;

import org.jspecify.annotations.NullMarked;
