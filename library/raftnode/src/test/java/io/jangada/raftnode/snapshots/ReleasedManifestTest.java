// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Version 1 of a manifest. Release 11432c9b has encoded these bytes, so they never change. */
class ReleasedManifestTest {
    private static final String RELEASED = "0000008a3b92ef3400000001fffffffffffffff900000000000000050000003900000000000000020000000000000009"
            + "000000020000000000000001000000000000000200000001000000000000000300000000000000000000000002000a30"
            + "30303031322e7373740000000200000000fffffffe000743555252454e54000000000000001000000003";
    private static final Manifest MANIFEST = new Manifest(-7, 5,
            new AppliedState(new EntryId(2, 9),
                    new ConfState(List.of(1L, 2L), List.of(3L), List.of(), List.of(), false)),
            List.of(new Manifest.Item("000012.sst", 1L << 33, -2),
                    new Manifest.Item("CURRENT", 16, 3)));

    @Test
    void aManifestKeepsItsBytes() throws IOException {
        assertThat(HexFormat.of().formatHex(MANIFEST.encode().toByteArray())).isEqualTo(RELEASED);
        assertThat(Manifest.decode(HexFormat.of().parseHex(RELEASED), false)).isEqualTo(MANIFEST);
    }

    @Test
    void anOfferOfFilesKeepsItsMarks() {
        assertThat(Manifest.OFFERED.toUtf8()).isEqualTo("files 1");
        assertThat(Manifest.PROBE_BYTES).isOne();
    }
}
