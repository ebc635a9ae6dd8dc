// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

/** What one type of port does with HTTP requests: {@code endpoint} responds to those that {@code access} lets pass. Immutable. */
public record HttpService(HttpAccess access, HttpEndpoint endpoint, int bodyBytesMax) {}
