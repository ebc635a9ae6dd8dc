// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.IoThreads;

/** The objects that all connections of a service share. */
record ServiceParts(ServiceSettings settings, IoThreads threads, ServedGroups groups,
        Administration administration,
        Warnings warnings) {}
