// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.RequestOp;

/** The arguments of an operation that may be part of a transaction. */
interface TxnOperation {
    /** The operation for these arguments. */
    RequestOp operation();
}
