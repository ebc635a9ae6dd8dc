// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/** The address at which a member serves clients. */
public record HostAddress(long memberId, HostPort address) {

    static HostAddress read(FieldReader in) {
        return new HostAddress(in.int64(), new HostPort(in.sizedBytes().toUtf8(), in.int32()));
    }

    void write(FieldWriter out) {
        out.int64(memberId).sizedBytes(Bytes.utf8(address.host())).int32(address.port());
    }
}
