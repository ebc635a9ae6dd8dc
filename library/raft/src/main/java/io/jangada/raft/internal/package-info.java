// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Stand-ins for methods of the JDK that Java 17 lacks. Not part of the API. */
@NullMarked
package io.jangada.raft.internal;

import org.jspecify.annotations.NullMarked;
