// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The server's implementation, with one package for each subject. None of it is API.
 *
 * <p>{@code lifecycle} assembles a member. A call then passes through {@code transport}, {@code admission}, a service in {@code rpc}, the
 * package of its subject, such as {@code kv}, and {@code member}, which proposes it. {@code apply} applies the committed entry.
 * docs/reference/code.md says which package may use which.
 */
@NullMarked
package io.jangada.server.internal;

import org.jspecify.annotations.NullMarked;
