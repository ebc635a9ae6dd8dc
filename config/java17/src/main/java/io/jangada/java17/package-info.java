// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The build step that makes the libraries' classes run on Java 17. It starts in {@link io.jangada.java17.Java17}. */
@NullMarked
package io.jangada.java17;

import org.jspecify.annotations.NullMarked;
