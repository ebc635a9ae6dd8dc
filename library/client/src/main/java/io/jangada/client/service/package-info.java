// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The port at which a host serves its groups to clients. Start with {@link io.jangada.client.service.ClientService}. */
@NullMarked
package io.jangada.client.service;

import org.jspecify.annotations.NullMarked;
