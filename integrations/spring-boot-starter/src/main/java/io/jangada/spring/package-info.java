// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Runs a state machine of a Spring Boot application as a member of a group. */
@NullMarked
package io.jangada.spring;

import org.jspecify.annotations.NullMarked;
