// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Version 1 of a manifest. Release 0.3.0 has encoded these bytes, so they never change. */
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

    /** Release 0.6.0 has added the hard links and the closed files, and has encoded these bytes. */
    @Test
    void aTreeKeepsItsBytes() throws IOException {
        String released = "000000a85e402d3800000002fffffffffffffff900000000000000050000003900000000000000020000000000000009"
                + "000000020000000000000001000000000000000200000001000000000000000300000000000000000000000003000673"
                + "746174652f000000000000000000000000000773746174652f61000000000000001000000003000773746174652f6200"
                + "000000000000100000000300000001000000020000000102";
        var table = new Manifest.Item("state/a", 16, 3);
        var tree = new Manifest(-7, 5, MANIFEST.at(),
                List.of(new Manifest.Item("state/", 0, 0), table, table.linkedAs("state/b")), true,
                Set.of("state/a"));

        assertThat(HexFormat.of().formatHex(tree.encode().toByteArray())).isEqualTo(released);
        assertThat(Manifest.decode(HexFormat.of().parseHex(released), true)).isEqualTo(tree);
    }

    @Test
    void anOfferOfFilesKeepsItsMarks() {
        assertThat(Manifest.OFFERED.toUtf8()).isEqualTo("files 1");
        assertThat(Manifest.TREE_OFFERED.toUtf8()).isEqualTo("files 2");
        assertThat(Manifest.LINKS_OFFERED.toUtf8()).isEqualTo("files 3");
        assertThat(Manifest.PROBE_BYTES).isOne();
    }
}
