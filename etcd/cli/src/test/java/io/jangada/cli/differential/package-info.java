// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Sends one stream of generated requests to two servers, etcd and Jangada, whose answers must be equal. The test's thread sends the
 * requests; gRPC's threads only collect the answers.
 */
@NullMarked
package io.jangada.cli.differential;

import org.jspecify.annotations.NullMarked;
