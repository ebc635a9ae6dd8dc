// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The outputs of commands: one record for each type of response, with all formats that etcdctl supports for it. Immutable. */
@NullMarked
package io.jangada.cli.answer;

import org.jspecify.annotations.NullMarked;
