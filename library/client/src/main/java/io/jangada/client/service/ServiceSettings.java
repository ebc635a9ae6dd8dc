// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

/** The identity and the limits of a service; {@link ClientService.Builder} describes them. */
record ServiceSettings(long clusterId, long memberId, boolean requiresTls, int messageBytesMax,
        int connectionsMax,
        int openCallsMax) {}
