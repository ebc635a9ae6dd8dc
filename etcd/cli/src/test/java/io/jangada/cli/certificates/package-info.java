// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Compares which certificates and server names etcd and Jangada accept. */
@NullMarked
package io.jangada.cli.certificates;

import org.jspecify.annotations.NullMarked;
