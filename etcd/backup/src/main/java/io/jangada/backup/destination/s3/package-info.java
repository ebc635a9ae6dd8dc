// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A destination in S3. Only this package uses the AWS SDK, which the launcher keeps from members. */
@NullMarked
package io.jangada.backup.destination.s3;

import org.jspecify.annotations.NullMarked;
